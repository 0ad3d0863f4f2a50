using Netcd.Backup.Stores;
using Netcd.TestKit;

namespace Netcd.Backup.Tests.Stores;

public sealed class S3StoreTests
{
    // The stores of these tests send this in three parts.
    private static readonly byte[] Long = [.. Enumerable.Range(0, 250_000).Select(static number => (byte)(number % 251))];

    [Theory]
    [InlineData("Object Lock")]
    [InlineData("no Content-MD5")]
    public async Task Short_and_long_files_are_stored_and_deleted(string kind)
    {
        await using var server = new S3StandIn { Rule = StandInStores.RuleOf(kind) };
        using var store = server.Open();
        await using var held = await store.LockAsync("first", TestTimeout.Token());
        foreach (var content in new[] { Long[..10], Long })
        {
            await store.PutAsync("file", content);
            Assert.Equal(content, await store.ReadAsync("file"));
            await store.DeleteAsync("file", TestTimeout.Token());
            Assert.Null(await store.LengthAsync("file", TestTimeout.Token()));
        }

        Assert.InRange(server.Log.Count(static one => one.Status == 501), 0, 1);
    }

    [Theory]
    [InlineData(429, "TooManyRequests")]
    [InlineData(503, "SlowDown")]
    [InlineData(400, "BadDigest")]
    [InlineData(0, "a closed connection")]
    public async Task Each_request_is_repeated_after_a_passing_fault(int status, string code)
    {
        await using var server = new S3StandIn();
        server.Rule = (request, serve) =>
            server.Log.Count % 3 == 2 ? serve(request) : status == 0 ? S3Answer.Silence : S3Answer.Error(status, code);
        using var store = server.Open(new FastTime { MeasuresRealTime = true });
        await store.PutAsync("timeline-0001/long", Long);
        await store.PutAsync("timeline-0001/short", Long[..10]);
        Assert.Equal(2, (await store.ListAsync(TestTimeout.Token())).Count);
        Assert.Equal(Long, await store.ReadAsync("timeline-0001/long"));
        Assert.Equal(Long[..10], await store.ReadAsync("timeline-0001/short"));
    }

    [Theory]
    [InlineData(503, null, 7)]
    [InlineData(503, 1, 1)]
    [InlineData(503, 3, 3)]
    [InlineData(403, 3, 1)]
    public async Task A_lasting_fault_ends_after_the_chosen_attempts(int status, int? attemptsMax, int sent)
    {
        await using var server = new S3StandIn { Rule = (_, _) => S3Answer.Error(status, "Code") };
        using var store = server.Open(new FastTime { MeasuresRealTime = true }, new S3Settings { AttemptsMax = attemptsMax });
        var problem = await Assert.ThrowsAnyAsync<IOException>(() => store.ListAsync(TestTimeout.Token()));
        Assert.Equal((status == 503, sent), (problem is StoreAwayException, server.Log.Count));
    }

    [Theory]
    [InlineData("usual", false)]
    [InlineData("usual", true)]
    [InlineData("no ETag", true)]
    [InlineData("ignored ranges", false)]
    [InlineData("ignored ranges", true)]
    public async Task A_download_is_resumed_as_long_as_it_advances(string kind, bool isSynchronous)
    {
        await using var server = new S3StandIn { Objects = { ["file"] = Long } };
        server.Rule = (request, serve) => StandInStores.RuleOf(kind)(request, serve) with
        {
            SentBytesMax = 25_000 * (kind == "ignored ranges" ? server.Log.Count + 1 : 1),
        };
        using var store = server.Open(new FastTime { MeasuresRealTime = true });
        await using var download = await store.OpenAsync("file", TestTimeout.Token());
        using var copy = new MemoryStream();
        await (isSynchronous ? Task.Run(() => download.CopyTo(copy)) : download.CopyToAsync(copy));
        Assert.Equal(Long, copy.ToArray());
        Assert.Equal(10, server.Log.Count);
    }

    [Fact]
    public async Task A_download_that_never_advances_fails()
    {
        await using var server = new S3StandIn { Objects = { ["file"] = Long } };
        server.Rule = static (request, serve) => serve(request) with { SentBytesMax = 0 };
        using var store = server.Open(new FastTime { MeasuresRealTime = true }, new S3Settings { AttemptsMax = 3 });
        await Assert.ThrowsAsync<StoreAwayException>(() => store.ReadAsync("file"));
        Assert.Equal(3, server.Log.Count);
    }

    [Theory]
    [InlineData("usual", 10)]
    [InlineData("usual", 200_000)]
    [InlineData("no ETag", 200_000)]
    public async Task A_file_that_is_replaced_during_its_download_is_read_again_from_its_start(string kind, int length)
    {
        await using var server = new S3StandIn { Objects = { ["file"] = Long } };
        server.Rule = (request, serve) =>
        {
            var answer = StandInStores.RuleOf(kind)(request, serve);
            server.Objects["file"] = Long[^length..];
            return server.Log.IsEmpty ? answer with { SentBytesMax = 1000 } : answer;
        };
        using var store = server.Open(new FastTime { MeasuresRealTime = true });
        Assert.Equal(Long[^length..], await store.ReadAsync("file"));
    }

    [Fact]
    public async Task A_request_is_signed_again_with_the_time_of_the_server()
    {
        await using var server = new S3StandIn();
        var date = $"Date: {DateTimeOffset.UtcNow.AddHours(1):R}\r\n";
        server.Rule = (request, serve) =>
            server.Log.IsEmpty ? S3Answer.Error(403, "RequestTimeTooSkewed") with { Headers = date } : serve(request);
        using var store = server.Open(new FastTime { MeasuresRealTime = true });
        Assert.Null(await store.LengthAsync("file", TestTimeout.Token()));
        Assert.Equal([403, 200], server.Log.Select(static one => one.Status));
    }

    [Fact]
    public async Task A_failed_upload_leaves_no_parts()
    {
        await using var server = new S3StandIn();
        server.Rule = static (request, serve) =>
            request.Query["partNumber"] == "2" ? S3Answer.Error(403, "QuotaExceeded") : serve(request);
        using var store = server.Open();
        await Assert.ThrowsAsync<IOException>(() => store.PutAsync("file", Long));
        Assert.Equal(1, server.Writes("file"));
        Assert.Empty(server.Uploads);
    }

    [Theory]
    [InlineData(null, false, "path path")]
    [InlineData(null, true, "path host host")]
    [InlineData(false, false, "host host")]
    public async Task The_bucket_is_in_the_host_name_if_the_user_or_the_server_says_so(
        bool? isPathStyle, bool refusesPaths, string styles)
    {
        await using var server = new S3StandIn();
        server.Rule = (request, serve) =>
            refusesPaths && request.IsPathStyle ? S3Answer.Error(403, "SecondLevelDomainForbidden") : serve(request);
        using var store = server.Open(new FastTime { MeasuresRealTime = true }, new S3Settings { IsPathStyle = isPathStyle, Region = "far-1" });
        await store.PutAsync("file", Long[..10]);
        Assert.Equal(Long[..10], await store.ReadAsync("file"));
        Assert.Equal(styles, string.Join(' ', server.Log.Select(static one => one.Request.IsPathStyle ? "path" : "host")));
        Assert.All(server.Log, static one => Assert.Contains("/far-1/s3/", one.Request.Headers["Authorization"], StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", "plain-1", null, null)]
    [InlineData("AWS_PROFILE=far", "far-1", false, 4)]
    [InlineData("AWS_PROFILE=far AWS_REGION=own-1 AWS_MAX_ATTEMPTS=9", "own-1", false, 9)]
    [InlineData("AWS_PROFILE=keys AWS_MAX_ATTEMPTS=many", "keys-1", true, null)]
    [InlineData("AWS_CONFIG_FILE=/missing", null, null, null)]
    public async Task Settings_come_from_variables_and_then_from_the_profile(
        string variables, string? region, bool? isPathStyle, int? attemptsMax)
    {
        using var home = new TemporaryDirectory();
        Directory.CreateDirectory(home.File(".aws"));
        await File.WriteAllTextAsync(home.File(".aws/credentials"), "[keys]\nregion=keys-1\n");
        await File.WriteAllTextAsync(home.File(".aws/config"), """
            [default]
            region = plain-1
            # region = old-1
            [profile far]
            s3 =
              region = nested-1
              addressing_style = virtual
            region = far-1
            max_attempts = 4
            [profile keys]
            s3 =
              addressing_style = path
            """);
        var environment = variables.Split(' ', StringSplitOptions.RemoveEmptyEntries).Append($"HOME={home.Path}")
            .Select(static one => one.Split('=')).ToDictionary(static one => one[0], static one => one[1], StringComparer.Ordinal);
        var settings = S3Settings.Read(environment.GetValueOrDefault);
        Assert.Equal((region, isPathStyle, attemptsMax), (settings.Region, settings.IsPathStyle, settings.AttemptsMax));
    }
}

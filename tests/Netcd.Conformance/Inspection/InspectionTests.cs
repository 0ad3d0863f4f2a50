using Netcd.Client;
using Netcd.Conformance.Ctl;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Proxy;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Inspection;

/// <summary>The commands that show the contents of a store print the same for every server.</summary>
[StartsEarly]
public sealed class InspectionTests
{
    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Go3516)]
    [InlineData(ServerKind.Go3423)]
    public async Task Commands_show_sizes_history_and_differences(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        await CheckAsync(server.ClientUrl);
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Commands_work_through_a_proxy(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        await using var proxy = await GrpcProxy.StartAsync(
            kind, server.ClientUrl["http://".Length..], $"--data-dir={directory.File("proxy")}");
        await CheckAsync(proxy.ClientUrl);
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Go3423)]
    public async Task User_who_may_read_some_keys_sees_their_history(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        foreach (var line in new[]
        {
            "user add root:r", "user add bob:b", "role add reader", "user grant-role bob reader",
            "role grant-permission --prefix=true reader read /a/", "put /a/1 one", "put /a/1 two", "put /b/1 secret",
            "compaction 3", "user grant-role root root", "auth enable",
        })
        {
            Assert.Equal((0, ""), await RunAsync(server.ClientUrl, line) is var (code, _, error) ? (code, error) : default);
        }

        Assert.Equal(
            "revision 3: version 2, 3 B, older versions are compacted\n  + two\n",
            (await RunAsync(server.ClientUrl, "--user=bob:b history /a/1")).Success);

        // Go's etcd returns the size of the database only to root.
        Assert.Contains(
            "\ntotal    1      7 B     2 ", (await RunAsync(server.ClientUrl, "--user=bob:b du /a/")).Success,
            StringComparison.Ordinal);
        var refused = await RunAsync(server.ClientUrl, "--user=bob:b du /b/");
        Assert.Equal(1, refused.ExitCode);
        Assert.EndsWith("\nError: etcdserver: permission denied\n", refused.Error, StringComparison.Ordinal);

        // Only a watch of all keys could prove the end on etcd 3.4.23.
        Assert.Equal(0, (await RunAsync(server.ClientUrl, "--user=root:r del /a/1")).ExitCode);
        Assert.Equal(0, (await RunAsync(server.ClientUrl, "--user=root:r put /b/2 x")).ExitCode);
        var deleted = await RunAsync(server.ClientUrl, "--user=bob:b history /a/1");
        Assert.Equal((0, true), (deleted.ExitCode, deleted.Output.EndsWith("revision 5: deleted\n", StringComparison.Ordinal)));
        Assert.Equal(kind == ServerKind.Go3423, deleted.Error.Contains("from revision 6 on may be missing", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Go3516)]
    [InlineData(ServerKind.Go3423)]
    public async Task History_is_complete_while_other_watches_keep_the_server_busy(ServerKind kind)
    {
        const int Writes = 4000;
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        await using var client = new EtcdClient(server.ClientUrl);
        await WriteAsync(client, "k", Writes);
        await client.Kv.DeleteAsync("k");
        await client.Kv.PutAsync("other", "");

        // In each round, Go's servers send 1,000 revisions to 512 of the watches that are behind.
        var crowd = new WatchCreateRequest
        {
            Key = Google.Protobuf.ByteString.CopyFromUtf8("k"),
            StartRevision = 1,
            Filters = { WatchCreateRequest.Types.FilterType.Noput },
        };
        await Task.WhenAll(Enumerable.Range(0, 3000).Select(_ => client.Watch.OpenAsync(crowd)));

        // They are picked at random, so on a busy machine ours may wait for minutes.
        var results = await Task.WhenAll(
            RunPatientlyAsync("history", "k", "--write-out=json"), RunPatientlyAsync("undelete", "k"));

        Assert.Equal((Writes + 1, ""), (results[0].Success.Count(letter => letter == '\n'), results[0].Error));
        Assert.StartsWith($"k (1 B, deleted at revision {Writes + 2})", results[1].Success, StringComparison.Ordinal);
        Assert.Equal("", results[1].Error);

        Task<ProcessResult> RunPatientlyAsync(params string[] line) => ProcessRunner.RunAsync(
            CtlTool.Netcd.Path(),
            [$"--endpoints={server.ClientUrl}", "--dial-timeout=30s", "--command-timeout=10m", .. line],
            timeLimit: TimeSpan.FromMinutes(10));
    }

    [Theory]
    [InlineData(ServerKind.Netcd, "")]
    [InlineData(ServerKind.Go, "Warning: changes from revision 4 on may be missing")]
    public async Task History_warns_if_a_proxy_cannot_confirm_its_end(ServerKind kind, string warning)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        await using var proxy = await GrpcProxy.StartAsync(
            kind, server.ClientUrl["http://".Length..], $"--data-dir={directory.File("proxy")}", "--namespace=in/");
        await using var client = new EtcdClient(server.ClientUrl);
        await client.Kv.PutAsync("in/k", "v");
        await client.Kv.DeleteAsync("in/k");
        await client.Kv.PutAsync("out", "");

        var result = await RunAsync(proxy.ClientUrl, "history k");

        Assert.Equal((0, "revision 2: created, 1 B\n  + v\nrevision 3: deleted\n"), (result.ExitCode, result.Output));
        Assert.Equal(warning, result.Error.Split(": this")[0]);
    }

    [Theory]
    [InlineData(ServerKind.Netcd, "history", "the key never existed")]
    [InlineData(ServerKind.Netcd, "undelete", "no key was deleted")]
    [InlineData(ServerKind.Go, "history", "no change of the key was found, but the history may be incomplete")]
    [InlineData(ServerKind.Go, "undelete", "no deleted key was found, but the history may be incomplete")]
    public async Task Only_a_confirmed_history_proves_that_a_key_never_existed(ServerKind kind, string command, string error)
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        await using var proxy = await GrpcProxy.StartAsync(
            kind, server.ClientUrl["http://".Length..], $"--data-dir={directory.File("proxy")}", "--namespace=in/");
        await using var client = new EtcdClient(server.ClientUrl);
        await client.Kv.PutAsync("out", "");

        var result = await RunAsync(proxy.ClientUrl, $"{command} k");

        Assert.Equal((1, $"Error: {error}"), (result.ExitCode, result.Error.TrimEnd().Split('\n')[^1]));
    }

    [Fact]
    public async Task Keys_of_many_pages_are_all_read()
    {
        using var directory = new TemporaryDirectory();
        await using var server = await EtcdServer.StartAsync(ServerKind.Go, directory.File("data"));
        await using var client = new EtcdClient(server.ClientUrl);
        for (var key = 0; key < 300; key++)
        {
            await client.Kv.PutAsync($"/k/{key}", key % 3 == 0 ? new string('x', 50_000) : "small");
        }

        var sizes = (await RunAsync(server.ClientUrl, "du /k/ -w json")).Success;
        Assert.Contains("\"total\":{\"keys\":300,\"bytes\":5002690,", sizes, StringComparison.Ordinal);
    }

    private static Task WriteAsync(EtcdClient client, string key, int times) => Parallel.ForAsync(
        0, times, new ParallelOptions { MaxDegreeOfParallelism = 100 },
        async (_, cancellation) => await client.Kv.PutAsync(key, "v", cancellationToken: cancellation));

    private static async Task CheckAsync(string url)
    {
        // The first write of a new store has revision 2.
        await OkAsync("put /app/a one", "OK\n");
        await OkAsync("put /app/a two", "OK\n");
        await OkAsync("put /app/b/c text", "OK\n");
        await OkAsync("del /app/b/c", "1\n");
        await OkAsync("history /app/a", "revision 2: created, 3 B\n  + one\nrevision 3: version 2, 3 B\n  - one\n  + two\n");
        await OkAsync("history /app/b/c", "revision 4: created, 4 B\n  + text\nrevision 5: deleted\n");
        await OkAsync("diff /app --rev=2..4", """
            ~ /app/a
                - one
                + two
            + /app/b/c
                + text
            revision 2 to 4: 1 added, 1 changed, 0 deleted

            """);
        await OkAsync("undelete /app/b/c", """
            /app/b/c (4 B, deleted at revision 5)
            1 key can be restored. Nothing was written: use --yes to restore.

            """);
        await OkAsync("undelete /app --prefix --yes", """
            /app/b/c (4 B, deleted at revision 5)
            restored 1 of 1 key

            """);
        await OkAsync("get /app/b/c", "/app/b/c\ntext\n");
        Assert.Matches("\ntotal +2 +21 B +2 +29 B +1\n", (await RunAsync(url, "du --history /app")).Success);
        await OkAsync("compaction 5", "compacted revision 5\n");
        await OkAsync(
            "history /app/a", "revision 3: version 2, 3 B, older versions are compacted\n  + two\n");
        await OkAsync("history /app/b/c", "revision 6: created, 4 B\n  + text\n");
        await FailAsync(1, "undelete /app/b/c", "the key exists");
        await FailAsync(
            1, "undelete none", "no key was deleted since revision 5; older revisions have been compacted");
        await FailAsync(128, "diff --rev=2..4", "the store has the revisions 5 to 6");
        var sizes = (await RunAsync(url, "du /app")).Success.Split('\n');
        Assert.Equal(["PREFIX", "/app/b/", "/app", "total", ""], sizes.Select(line => line.Split(' ')[0]));

        async Task OkAsync(string line, string output) =>
            Assert.Equal($"$ {line}\n{output}", $"$ {line}\n{(await RunAsync(url, line)).Success}");

        async Task FailAsync(int code, string line, string error)
        {
            var result = await RunAsync(url, line);
            Assert.Equal((code, "", $"Error: {error}\n"), (result.ExitCode, result.Output, result.Error));
        }
    }

    private static Task<ProcessResult> RunAsync(string url, string line) => CtlTool.Netcd.RunAsync(
        [$"--endpoints={url}", .. line.Split(' ')], "",
        [.. Etcdctl.PatientEnvironment.Select(one => (one.Key, one.Value))]);
}

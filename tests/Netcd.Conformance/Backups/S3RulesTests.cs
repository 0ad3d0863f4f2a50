using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>The programs against a stand-in for other S3 servers. <see cref="FaultyRunTests"/> uses SeaweedFS.</summary>
public sealed class S3RulesTests
{
    [Fact]
    public async Task A_killed_backup_is_continued_and_restored_on_Ceph_with_Object_Lock_and_a_bad_link()
    {
        using var directory = new TemporaryDirectory();
        await using var s3 = new S3StandIn
        {
            Rule = static (request, serve) => S3Rules.Ceph(request, next => S3Rules.ObjectLock(next, serve)),
        };
        Directory.CreateDirectory(directory.File(".aws"));
        await File.WriteAllTextAsync(directory.File(".aws/config"), "[default]\nregion = zone-1\ns3 =\n  addressing_style = path\n");
        var place = new BackupPlace($"s3://{S3StandIn.Bucket}/etcd", new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["AWS_ENDPOINT_URL"] = s3.Url,
            ["AWS_ACCESS_KEY_ID"] = "made-up",
            ["AWS_SECRET_ACCESS_KEY"] = "made-up",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["HOME"] = directory.Path,
            ["NO_PROXY"] = "127.0.0.1",
        });
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        using var client = new V3Client(server.ClientUrl);
        await using (var killed = place.Start(server.ClientUrl))
        {
            await killed.CatchUpAsync();

            // This makes the writer renew its lock.
            Assert.Contains("another backup is writing", (await place.OnceAsync(server.ClientUrl)).Error, StringComparison.Ordinal);
            await client.PutAsync("before", "1");
            await killed.CatchUpAsync();
            await killed.Process.KillAsync();
        }

        await client.PutAsync("after", "2");
        Assert.Contains("reaches revision 3,", (await place.OnceAsync(server.ClientUrl)).Success, StringComparison.Ordinal);
        Assert.Equal((1, 3), (await place.SpansAsync()).Select(static span => (span.Timeline, span.Last)).Single());

        HashSet<string> seen = new(StringComparer.Ordinal);
        s3.Rule = (request, serve) => serve(request) is var answer && request.Key.Length > 0 && seen.Add(request.Key)
            ? answer with { SentBytesMax = answer.Body.Length / 2 }
            : answer;
        Assert.NotEmpty((await place.UtlAsync("restore", "--bump-revision=0", $"--data-dir={directory.File("restored")}")).Success);
        Assert.Equal((await client.EverythingAsync(3)).Kvs, RestoredState.Read(directory.File("restored")).Keys);
        Assert.Contains(s3.Log, static one => one.Status == 206 && one.Request.Key.Contains("/full-", StringComparison.Ordinal));
        Assert.All(s3.Log, static one => Assert.Contains("/zone-1/s3/", one.Request.Headers["Authorization"], StringComparison.Ordinal));
    }
}

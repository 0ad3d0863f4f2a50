using Netcd.Client;
using Netcd.Daemon.Flags;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Daemon.Tests.Flags;

/// <summary>Operators write huge numbers for "no limit", and etcd takes them.</summary>
public sealed class HugeValueTests
{
    // etcd refuses huge values for the first two, and a share has a limit. A cluster in a test can have none of the others.
    private static readonly string[] LeftOut =
        ["heartbeat-", "election-", "auto-defrag-free-percent", "access-log-", "discovery-", "distributed-tracing-", "self-signed-"];

    [Theory]
    [InlineData(int.MaxValue,       "600h")]
    [InlineData(uint.MaxValue + 1L, "1200h")]
    [InlineData(long.MaxValue,      "2562047h")]
    public async Task A_cluster_works_with_huge_values_for_all_numbers_and_durations(long number, string duration)
    {
        var flags = FlagTable.All
            .Where(static flag => flag.ReplacedBy.Length == 0 && flag.Obsolete.Length == 0)
            .Where(static flag => !LeftOut.Any(start => flag.Name.StartsWith(start, StringComparison.Ordinal)))
            .Select(flag => flag.Kind switch
            {
                FlagKind.Int or FlagKind.Int64 or FlagKind.UInt or FlagKind.UInt64 => $"--{flag.Name}={number}",
                FlagKind.UInt32 => $"--{flag.Name}={Math.Min(number, uint.MaxValue)}",
                FlagKind.Duration => $"--{flag.Name}={duration}",
                _ => null,
            })
            .OfType<string>()
            .Append("--auto-defrag")
            .ToList();
        Assert.Contains($"--compaction-batch-limit={number}", flags);
        var timeout = TestTimeout.Token();
        await using var cluster = await EtcdTestCluster.StartAsync(new() { Members = 3, Flags = flags }, timeout);

        await cluster.Client.Kv.PutAsync("key", "old", cancellationToken: timeout);
        var put = await cluster.Client.Kv.PutAsync("key", "new", cancellationToken: timeout);
        await cluster.Client.Kv.CompactAsync(put.Header.Revision, new CompactOptions { IsPhysical = true }, timeout);

        foreach (var member in cluster.Members)
        {
            var answer = await cluster.Client.ForEndpoint(member.Endpoint).Kv.GetAsync("key", cancellationToken: timeout);
            Assert.Equal("new", Assert.Single(answer.Kvs).Value.ToStringUtf8());
        }
    }
}

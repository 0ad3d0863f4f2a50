using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Backups;

/// <summary>Each class is one run, so that they wait side by side. <c>NETCD_SEED</c> selects other writes.</summary>
public static class FaultyRunTests
{
    private static ulong Seed => ulong.TryParse(Environment.GetEnvironmentVariable("NETCD_SEED"), out var seed) ? seed : 1;

    private static async Task WithS3Async(ServerKind kind, ITestOutputHelper output)
    {
        await using var s3 = new S3Server();
        await s3.StartAsync();
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, 3));
        await new FaultyRun(cluster, new BackupPlace($"s3://{S3Server.Bucket}/a/b", s3.Environment), Seed, output).RunAsync(
            async meanwhile =>
            {
                await s3.StopAsync();
                await meanwhile();
                await s3.StartAsync();
            },
            TimeSpan.FromMinutes(1));
    }

    [StartsEarly]
    public sealed class NetcdToS3(ITestOutputHelper output)
    {
        [S3Fact]
        public Task Random_moments_equal_the_model() => WithS3Async(ServerKind.Netcd, output);
    }

    [StartsEarly]
    public sealed class GoToS3(ITestOutputHelper output)
    {
        [S3Fact]
        public Task Random_moments_equal_the_model() => WithS3Async(ServerKind.Go, output);
    }

    [StartsEarly]
    public sealed class NetcdToDirectory(ITestOutputHelper output)
    {
        [Fact]
        public async Task Random_moments_equal_the_model()
        {
            await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
            var (folder, away) = (cluster.PathOf("backup"), cluster.PathOf("away"));
            await new FaultyRun(cluster, new BackupPlace(folder), Seed + 100, output).RunAsync(
                async meanwhile =>
                {
                    Directory.Move(folder, away);
                    await meanwhile();
                    Directory.Move(away, folder);
                },
                TimeSpan.FromSeconds(3));
        }
    }
}

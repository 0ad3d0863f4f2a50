using Netcd.Client;
using Netcd.TestKit;
using Netcd.Testing;

namespace Netcd.Recording.Tests;

/// <summary>One member, whose data directory can be replaced by an earlier copy.</summary>
internal sealed class RevertibleCluster(EtcdTestCluster cluster) : IAsyncDisposable
{
    private readonly TemporaryDirectory _copy = new();
    private ulong _highestIndex;

    public EtcdClient Client => cluster.Client;

    private EtcdTestMember Member => cluster.Members[0];

    public static async Task<RevertibleCluster> StartAsync() =>
        new(await EtcdTestCluster.StartAsync(new EtcdTestClusterOptions { OnDisk = true, Flags = ["--unsafe-no-fsync", "--bcrypt-cost=4"] }));

    public Task SaveAsync() => RestartAsync(() => Copy(Member.DataDirectory!, _copy.Path));

    /// <summary>Goes back to the copy. The log then grows past the old one, so that its length does not show that.</summary>
    public async Task RollBackAsync()
    {
        _highestIndex = (await Client.Maintenance.StatusAsync()).RaftIndex;
        await RestartAsync(() => Copy(_copy.Path, Member.DataDirectory!));
        for (var index = (await Client.Maintenance.StatusAsync()).RaftIndex; index <= _highestIndex; index++)
        {
            await Client.Auth.StatusAsync();
        }
    }

    public async Task RestartAsync(Action? meanwhile = null)
    {
        await Member.StopAsync();
        meanwhile?.Invoke();
        await Member.StartAsync();
        await Client.Kv.GetAsync("ready");
    }

    public async ValueTask DisposeAsync()
    {
        await cluster.DisposeAsync();
        _copy.Dispose();
    }

    private static void Copy(string from, string to)
    {
        if (Directory.Exists($"{to}/member"))
        {
            Directory.Delete($"{to}/member", recursive: true);
        }

        foreach (var file in Directory.GetFiles($"{from}/member", "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }
}

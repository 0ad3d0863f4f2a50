using Netcd.Inspect.Reading;
using Netcd.Testing;

namespace Netcd.Live.Tests;

public sealed class ClusterReaderTests
{
    [Fact]
    public async Task A_compaction_after_the_state_was_read_fails_the_history()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await cluster.Client.Kv.PutAsync("k", "1");
        await cluster.Client.Kv.DeleteAsync("k");
        await cluster.Client.Kv.PutAsync("k", "2");
        await using var reader = await ClusterReader.ConnectAsync(
            cluster.Client.Options, new() { Timeout = TimeSpan.FromSeconds(60) });
        var state = await reader.GetStateAsync(default);
        await cluster.Client.Kv.CompactAsync(state.Revision);

        var problem = await Record.ExceptionAsync(async () => await reader
            .ReadChangesAsync(KeySpan.All, state.CompactRevision + 1, state.Revision, default).ToListAsync());

        Assert.Equal(
            "revisions up to 4 were compacted while they were read: run the command again",
            Assert.IsType<StoreReadException>(problem).Message);
    }
}

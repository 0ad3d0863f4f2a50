using Netcd.CommandLine;
using Netcd.Ctl.Inspection;
using Netcd.Ctl.Tests.Support;
using Netcd.Inspect.Reading;
using Netcd.Testing;

namespace Netcd.Ctl.Tests.Inspection;

public sealed class ClusterReaderTests
{
    [Fact]
    public async Task A_compaction_after_the_state_was_read_fails_the_history()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await cluster.Client.Kv.PutAsync("k", "1");
        await cluster.Client.Kv.DeleteAsync("k");
        await cluster.Client.Kv.PutAsync("k", "2");
        Exception? problem = null;
        var version = new ProgramVersion("3.5.30", "3.5");
        var root = CommandTree.Create(version).Add(new Command("read", "Reads the history")
        {
            Run = async invocation =>
            {
                await using var reader = await ClusterReader.ConnectAsync(invocation);
                var state = await reader.GetStateAsync(default);
                await cluster.Client.Kv.CompactAsync(state.Revision);
                problem = await Record.ExceptionAsync(async () => await reader
                    .ReadChangesAsync(KeySpan.All, state.CompactRevision + 1, state.Revision, default).ToListAsync());
            },
        });
        using var console = CtlProcess.Console("", Stream.Null, Stream.Null);

        await new CommandLineProgram(root, version, console)
            .RunAsync(["read", $"--endpoints={cluster.Endpoints[0]}", "--command-timeout=60s"]);

        Assert.Equal(
            "revisions up to 4 were compacted while they were read: run the command again",
            Assert.IsType<StoreReadException>(problem).Message);
    }
}

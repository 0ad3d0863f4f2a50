using Netcd.CommandLine;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests;

public sealed class InspectionRunTests
{
    [Fact]
    public async Task Store_that_cannot_be_read_ends_the_command_with_its_message()
    {
        var store = new FakeStore().Put("a", "1").Put("a", "2").Compact(3);
        var result = await CommandResult.RunAsync(
            open => Reading(open, (reader, stop) => reader.FindAsync("a"u8.ToArray(), 2, stop).AsTask()), store, "read");
        Assert.Equal((1, "Error: revision 2 has been compacted\n"), (result.Code, result.Error));
        Assert.True(store.IsDisposed);
    }

    private static Command Reading(StoreOpener open, Func<IStoreReader, CancellationToken, Task> body) =>
        new("read", "Reads") { Run = invocation => InspectionRun.RunAsync(invocation, open, body) };
}

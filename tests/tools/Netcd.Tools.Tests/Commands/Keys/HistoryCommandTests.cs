using Netcd.Commands.Keys;
using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Keys;

public sealed class HistoryCommandTests
{
    private static FakeStore Store() => new FakeStore()
        .Put("key", "one\ntwo\n").Put("other", "x").Put("key", "one\n2\n", lease: 255).Delete("key").Put("key", "new");

    [Fact]
    public async Task Each_revision_is_shown_with_its_change()
    {
        var result = await CommandResult.RunAsync(HistoryCommand.Create, Store(), "history", "key");
        Assert.Equal(
            """
            revision 2: created, 8 B
              + one
              + two
            revision 4: version 2, 6 B, lease 00000000000000ff
              - two
              + 2
            revision 5: deleted
            revision 6: created, 3 B
              + new

            """, result.Output);
    }

    [Fact]
    public async Task History_begins_with_the_value_that_compaction_has_left()
    {
        var store = new FakeStore().Put("key", "1").Put("key", "2").Put("other", "").Put("key", "3").Compact(4);
        var result = await CommandResult.RunAsync(HistoryCommand.Create, store, "history", "key");
        Assert.Equal(
            """
            revision 3: version 2, 1 B, older versions are compacted
              + 2
            revision 5: version 3, 1 B
              - 2
              + 3

            """, result.Output);
    }

    [Fact]
    public async Task Json_has_one_change_per_line()
    {
        var result = await CommandResult.RunAsync(HistoryCommand.Create, Store(), "history", "key", "-w", "json");
        Assert.Equal(
            """
            {"revision":2,"type":"PUT","createRevision":2,"version":1,"lease":0,"value":"b25lCnR3bwo="}
            {"revision":4,"type":"PUT","createRevision":2,"version":2,"lease":255,"value":"b25lCjIK"}
            {"revision":5,"type":"DELETE"}
            {"revision":6,"type":"PUT","createRevision":6,"version":1,"lease":0,"value":"bmV3"}

            """, result.Output);
    }

    [Fact]
    public async Task Yaml_has_one_change_per_document()
    {
        var store = new FakeStore().Put("key", "text").Put("key", [0, 1]);
        var result = await CommandResult.RunAsync(HistoryCommand.Create, store, "history", "key", "-w", "yaml");
        Assert.Equal(
            """
            createRevision: 2
            lease: 0
            revision: 2
            type: PUT
            value: text
            version: 1
            ---
            createRevision: 2
            lease: 0
            revision: 3
            type: PUT
            value: "0x0001"
            version: 2

            """, result.Output);
    }

    [Theory]
    [InlineData("key", 0, "revision 2: created, 1 B\n  + 1\n", "")]
    [InlineData("missing", 1, "", "Error: the key did not exist in revisions 1 to 2\n")]
    public async Task Earlier_parts_of_a_backup_are_named(string key, int code, string output, string error)
    {
        var store = new FakeStore { EarlierParts = ["--timeline=1 selects it"] }.Put("key", "1");
        var result = await CommandResult.RunAsync(HistoryCommand.Create, store, "history", key);
        Assert.Equal(
            (code, output, $"{error}The backup has earlier parts, which were not searched:\n  --timeline=1 selects it\n"),
            (result.Code, result.Output, result.Error));
    }

    [Theory]
    [InlineData(0, "the key never existed")]
    [InlineData(3, "the key has not existed since revision 3; older revisions have been compacted")]
    public async Task Key_without_a_history_is_an_error(long compacted, string error)
    {
        var result = await CommandResult.RunAsync(
            HistoryCommand.Create, Store().Compact(compacted), "history", "missing");
        Assert.Equal((1, $"Error: {error}\n"), (result.Code, result.Error));
    }
}

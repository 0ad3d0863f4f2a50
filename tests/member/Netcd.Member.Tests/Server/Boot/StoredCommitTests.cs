using Netcd.Base;
using Netcd.Base.Records;
using Netcd.State.Directory.Boot;

namespace Netcd.Server.Tests.Boot;

public sealed class StoredCommitTests
{
    // The log has the entries 5 to 8 of term 2, and states 6 as committed. A database of etcd 3.4 has no term.
    [Theory]
    [InlineData(7, 2, 7)]
    [InlineData(8, 2, 8)]
    [InlineData(5, 2, 6)]
    [InlineData(7, 3, 6)]
    [InlineData(7, 0, 6)]
    [InlineData(9, 2, 6)]
    public void The_commit_index_rises_only_to_an_entry_that_log_and_database_share(ulong stored, ulong term, ulong commit)
    {
        var state = new HardState(new Term(3), new MemberId(1), new LogIndex(6));
        Entry[] entries = [.. Enumerable.Range(5, 4).Select(index => new Entry(new Term(2), new LogIndex((ulong)index), EntryType.Normal, default))];

        var restored = StoredCommit.Restore(state, entries, new LogIndex(stored), new Term(term));

        Assert.Equal(state with { Commit = new LogIndex(commit) }, restored);
    }
}

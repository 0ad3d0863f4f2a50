using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.Messages;
using Netcd.Server.Tests.Cluster;
using Netcd.State.Directory.Boot;

namespace Netcd.Server.Tests.Boot;

/// <summary>A restart leaves the writes that the database has on disk.</summary>
public sealed class LogOutlineTests
{
    [Theory]
    [InlineData(5, EntryType.Normal,     "22030A016B",     "2200")] // put
    [InlineData(5, EntryType.Normal,     "2A030A016B",     "2A00")] // delete
    [InlineData(5, EntryType.Normal,     "32021200",       "3200")] // transaction
    [InlineData(6, EntryType.Normal,     "22030A016B",     null)]   // not settled
    [InlineData(5, EntryType.ConfChange, "22030A016B",     null)]
    [InlineData(5, EntryType.Normal,     "080122030A016B", null)]   // may be version 2
    [InlineData(5, EntryType.Normal,     "22090A016B",     null)]   // malformed
    [InlineData(5, EntryType.Normal,     "A251020A00",     null)]   // cluster version
    public void Only_settled_writes_of_keys_lose_their_data(ulong index, EntryType type, string data, string? kept)
    {
        var outline = new LogOutline(new LogIndex(5));
        var entry = new Entry(new Term(1), new LogIndex(index), type, Convert.FromHexString(data));
        Assert.Equal(kept, outline.Substitute(entry) is { } bytes ? Convert.ToHexString(bytes) : null);
        Assert.Equal(kept is null ? 0 : index, outline.LastIndex.Value);
    }

    [Fact]
    public void A_follower_gets_the_real_entries_from_members_that_restarted()
    {
        var snapshots = 0;
        using var cluster = TestCluster.Found(3);
        cluster.Network.Filter = message =>
        {
            snapshots += message.Type == MessageType.Snap ? 1 : 0;
            return true;
        };
        var laggard = FollowerSnapshotTests.LeaveBehind(cluster);
        foreach (var member in new[] { (laggard + 1) % 3, (laggard + 2) % 3 })
        {
            cluster[member].Member.Store.Backend.Commit();
            cluster.Restart(member, cluster.DiskOf(member).Kill());
        }

        cluster.Network.Heal();
        cluster.Until(() => cluster[laggard].Get("k49") == "v399");
        cluster.UntilEqual();
        Assert.Equal(0, snapshots);
    }
}

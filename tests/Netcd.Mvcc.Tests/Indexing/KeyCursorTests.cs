using Netcd.Base;
using Netcd.Mvcc.Indexing;

namespace Netcd.Mvcc.Tests;

public sealed class KeyCursorTests
{
    private const int Groups = 12;

    private readonly KeyIndex _index = new();
    private long _revision = 1;

    // Each group has 150 keys and then a gap, in which the compaction leaves an empty leaf. A long key follows the gap,
    // so the cursor needs the gate there, and the tree changes while it waits.
    [Fact]
    public void A_walk_repeats_no_key_if_the_tree_changes_while_it_is_in_an_empty_leaf()
    {
        for (var i = 0; i < (Groups + 1) * 250; i++)
        {
            Put(Key(i));
        }

        foreach (var i in Enumerable.Range(0, Groups * 250).Where(i => i % 250 >= 150))
        {
            Assert.True(_index.TryTombstone(Key(i), new Revision(++_revision, 0), out _));
        }

        _index.Compact(++_revision, new RemovedRevision[Groups * 250]);
        for (var group = 0; group < Groups; group++)
        {
            var next = (group + 1) * 250;
            byte[] longKey = [.. Key(next), .. new byte[600]];
            Put(longKey);
            var expected = Enumerable.Range(next - 160, 60).Select(Key).Append(Key(next)).Append(longKey);
            Assert.Equal(expected.Select(key => TestStore.Text(key)), WalkDuringSplit(Key(next - 160), Key(next + 1)));
        }
    }

    private static byte[] Key(int number) => TestStore.Bytes($"/a/{number:d7}");

    private void Put(byte[] key) => _index.Put(key, new Revision(++_revision, 0));

    private List<string> WalkDuringSplit(byte[] from, byte[] to)
    {
        List<string> keys = [];
        using var cursor = _index.OpenCursor(from, to, _revision);
        var reader = new Thread(() =>
        {
            while (cursor.MoveNext())
            {
                keys.Add(TestStore.Text(cursor.Key));
            }
        });
        lock (_index.Gate)
        {
            reader.Start();
            while (reader.IsAlive && !reader.ThreadState.HasFlag(ThreadState.WaitSleepJoin))
            {
                Thread.Yield();
            }

            for (var i = 0; i < 2 * KeyPage.LeafSlotsMax; i++)
            {
                Put(TestStore.Bytes($"/b/{_revision:d7}"));
            }
        }

        reader.Join();
        return keys;
    }
}

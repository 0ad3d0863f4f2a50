using Netcd.Base;
using Netcd.Store.Indexing;

namespace Netcd.Store.Tests;

public sealed class KeyCursorTests
{
    private readonly KeyIndex _index = new();
    private long _revision = 1;

    // Of every 250 keys, the last 100 are deleted and compacted. That leaves empty leaves between full ones.
    [Theory]
    [InlineData(0)]
    [InlineData(600)]
    public void A_walk_returns_each_key_once_wherever_it_is_when_the_tree_changes(int tailBytes)
    {
        string[] keys = [.. Enumerable.Range(0, 1500).Select(i => $"/a/{i:d7}" + new string('.', tailBytes))];
        Array.ForEach(keys, Put);
        foreach (var key in keys.Where((_, i) => i % 250 >= 150))
        {
            Assert.True(_index.TryTombstone(TestStore.Bytes(key), new Revision(++_revision, 0), out _));
        }

        _index.Compact(++_revision, new RemovedRevision[2 * keys.Length]);
        var leaves = 0;
        _index.BetweenLeaves = () =>
        {
            leaves++;
            return false;
        };
        string[] live = [.. keys.Where((_, i) => i % 250 < 150)];
        Assert.Equal(live, Walk());
        Assert.InRange(leaves, 10, 100);
        for (var changed = 0; changed < leaves; changed++)
        {
            var left = changed;
            _index.BetweenLeaves = () =>
            {
                if (left-- == 0)
                {
                    SplitOtherLeaf();
                }

                return false;
            };
            Assert.Equal(live, Walk());
        }
    }

    private void Put(string key) => _index.Put(TestStore.Bytes(key), new Revision(++_revision, 0));

    private void SplitOtherLeaf()
    {
        for (var i = 0; i <= KeyPage.LeafSlotsMax; i++)
        {
            Put($"/b/{_revision:d7}");
        }
    }

    private List<string> Walk()
    {
        List<string> keys = [];
        using var cursor = _index.OpenCursor("/a/"u8, "/a0"u8, _revision);
        while (cursor.MoveNext())
        {
            keys.Add(TestStore.Text(cursor.Key));
        }

        return keys;
    }
}

using System.Buffers;
using Netcd.Bbolt.Pages;

namespace Netcd.Bbolt.Walking;

/// <summary>The rules of <see cref="Checking.Checker"/> for keys, for a walk that ends at the first problem.</summary>
internal sealed class KeyOrderCheck(PageSource source, PageExtract? extract)
{
    // The last key of the tree's leaves so far.
    private readonly ArrayBufferWriter<byte> _last = new();

    public void BeginTree() => _last.ResetWrittenCount();

    public void CheckBranch(PageView branch, in WaitingPage place) => CheckKeys(branch, place.Own);

    public void CheckLeaf(PageView leaf, in WaitingPage place)
    {
        CheckKeys(leaf, place.Own);
        if (place.Lowest.Bytes > 0 && KeyOrder.Compare(_last.WrittenSpan, KeyAt(place.Lowest)) >= 0)
        {
            leaf.ThrowCorrupt("the keys before this page need to be < its key in the ancestor");
        }

        _last.ResetWrittenCount();
        _last.Write(leaf.Count > 0 ? leaf.Key(leaf.Count - 1) : []);
    }

    public void CheckInline(PageView leaf)
    {
        CheckKeys(leaf, default);
        for (var i = 0; i < leaf.Count; i++)
        {
            if (leaf.IsBucket(i))
            {
                leaf.ThrowCorrupt($"key[{i}] is a bucket");
            }
        }
    }

    private void CheckKeys(PageView page, WaitingPage.KeyPlace own)
    {
        for (var i = 0; i < page.Count; i++)
        {
            // This checks that the value lies in the page.
            _ = page.IsLeaf ? page.EntryLocation(i, out _, out _) : 0;
            if (page.Key(i).IsEmpty)
            {
                page.ThrowCorrupt($"key[{i}] is empty");
            }

            if (i == 0 && KeyOrder.Compare(page.Key(0), KeyAt(own)) < 0)
            {
                page.ThrowCorrupt("the first key needs to be >= the key in the ancestor");
            }

            if (i > 0 && KeyOrder.Compare(page.Key(i - 1), page.Key(i)) >= 0)
            {
                page.ThrowCorrupt($"key[{i}] needs to be > the element before it");
            }
        }
    }

    private ReadOnlySpan<byte> KeyAt(WaitingPage.KeyPlace place) =>
        extract is not null && PageExtract.IsOwn(place.Location)
            ? extract.Bytes(place.Location, place.Bytes)
            : source.Bytes(place.Location, place.Bytes);
}

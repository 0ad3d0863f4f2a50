using System.Buffers.Binary;
using System.Collections;
using Netcd.Bbolt.Pages;

namespace Netcd.Bbolt.Salvage;

/// <summary>One walk through a tree that goes on after damage. It reads no page twice, so it ends.</summary>
internal sealed class TreeSalvage(DamagedPages pages, ISalvageVisitor visitor)
{
    private const int DepthMax = 32;

    private readonly BitArray _seen = new(pages.Count);
    private readonly byte[][] _buffers = [.. Enumerable.Repeat<byte[]>([], DepthMax)];

    /// <summary>Passes on the entries from one key up to another. An empty key is no limit.</summary>
    internal static void VisitLeaf(
        DamagedPages pages, ulong id, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high,
        ISalvageVisitor visitor)
    {
        var page = new LoosePage(bytes);
        for (var index = 0; index < page.Count; index++)
        {
            if (!IsInPlace(page, index, low, high))
            {
                visitor.Lose(Damaged(id));
                continue;
            }

            var value = page.Value(index);
            visitor.Visit(new FoundEntry
            {
                Key = page.Key(index),
                Value = value,
                ValueOffset = ((long)id * pages.PageBytes) + page.ValueStart(index),
                IsBucket = page.IsBucket(index),
                HasOddPage = pages.HasOddPage(bytes, page.ValueStart(index), value.Length),
            });
        }

        if (!page.HasRightCount)
        {
            visitor.Lose(Damaged(id));
        }
    }

    internal void Walk(ulong root) => Walk(root, depth: 0, default, default);

    internal void WalkBucket(ReadOnlySpan<byte> bucket)
    {
        var isWhole = bucket.Length >= PageFormat.BucketHeaderBytes;
        if (isWhole && BinaryPrimitives.ReadUInt64LittleEndian(bucket) is > 0 and var root)
        {
            Walk(root);
        }
        else if (isWhole && bucket[PageFormat.BucketHeaderBytes..] is var inline
            && new LoosePage(inline) is { IsLeaf: true } page && page.NeededBytes == inline.Length)
        {
            VisitLeaf(pages, id: 0, inline, default, default, visitor);
        }
        else
        {
            visitor.Lose(Damaged(0));
        }
    }

    private static string Damaged(ulong id) => id == 0 ? "a small bucket is damaged" : $"page {id} is damaged";

    private static bool IsInPlace(LoosePage page, int index, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high) =>
        page.IsWhole(index) && page.Key(index) is var key && key.SequenceCompareTo(low) >= 0
        && (high.IsEmpty || key.SequenceCompareTo(high) < 0)
        && (index + 1 == page.Count || !page.IsWhole(index + 1) || key.SequenceCompareTo(page.Key(index + 1)) < 0);

    private void Walk(ulong id, int depth, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
    {
        if (id >= (ulong)pages.Count)
        {
            visitor.Lose("a page lies beyond the end of the file");
            return;
        }

        var bytes = depth == DepthMax || _seen[(int)id] ? [] : pages.Read(id, ref _buffers[depth]);
        _seen[(int)id] = true;
        var page = new LoosePage(bytes);
        if (bytes.IsEmpty || (page.Count == 0 && (depth > 0 || page.IsBranch)))
        {
            visitor.Lose(Damaged(id));
        }
        else if (page.IsLeaf)
        {
            VisitLeaf(pages, id, bytes, low, high, visitor);
        }
        else
        {
            WalkBranch(id, page, depth, low, high);
        }
    }

    private void WalkBranch(ulong id, LoosePage page, int depth, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
    {
        for (var index = 0; index < page.Count; index++)
        {
            if (!IsInPlace(page, index, low, high))
            {
                visitor.Lose(Damaged(id));
                continue;
            }

            var hasNext = index + 1 < page.Count && IsInPlace(page, index + 1, low, high);
            Walk(page.Child(index), depth + 1, page.Key(index), hasNext ? page.Key(index + 1) : high);
        }

        if (!page.HasRightCount)
        {
            visitor.Lose(Damaged(id));
        }
    }
}

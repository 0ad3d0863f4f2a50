using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.Log;

namespace Netcd.Raft.Tests.Log;

public sealed class MemoryLogStorageTests
{
    [Theory]
    [InlineData(2, false, 0)]
    [InlineData(3, true, 3)]
    [InlineData(4, true, 4)]
    [InlineData(6, true, 6)]
    [InlineData(7, false, 0)]
    public void Terms_are_known_from_the_entry_before_the_first_to_the_last(ulong index, bool known, ulong term)
    {
        var storage = From3To6();
        Assert.Equal(known, storage.TryGetTerm(new LogIndex(index), out var found));
        Assert.Equal(term, found.Value);
    }

    [Theory]
    [InlineData(3, 4, ulong.MaxValue, -1)]
    [InlineData(4, 4, ulong.MaxValue, 0)]
    [InlineData(4, 7, ulong.MaxValue, 3)]
    [InlineData(4, 7, 0UL, 1)]
    [InlineData(4, 7, 20UL, 2)]
    [InlineData(4, 7, 29UL, 2)]
    [InlineData(4, 7, 30UL, 3)]
    [InlineData(5, 6, 100UL, 1)]
    public void Entries_are_limited_by_size_but_at_least_one_is_returned(ulong low, ulong high, ulong size, int count)
    {
        var found = From3To6().TryGetEntries(new LogIndex(low), new LogIndex(high), size, out var entries);
        Assert.Equal(count, found ? entries.Length : -1);
    }

    [Theory]
    [InlineData(4, new ulong[] { 9, 9 }, new ulong[] { 9, 9 })]
    [InlineData(6, new ulong[] { 9 }, new ulong[] { 4, 5, 9 })]
    [InlineData(7, new ulong[] { 9 }, new ulong[] { 4, 5, 6, 9 })]
    [InlineData(2, new ulong[] { 7, 7, 7 }, new ulong[] { 7 })]
    [InlineData(1, new ulong[] { 1 }, new ulong[] { 4, 5, 6 })]
    public void Append_replaces_everything_from_its_first_entry_and_skips_compacted_entries(
        ulong first, ulong[] terms, ulong[] expected)
    {
        var storage = From3To6();
        storage.Append(terms.Select((term, i) => Of(term, first + (ulong)i)).ToArray());
        storage.TryGetEntries(new LogIndex(4), storage.LastIndex.Next, ulong.MaxValue, out var entries);
        Assert.Equal(expected, entries.ToArray().Select(entry => entry.Term.Value));
    }

    [Fact]
    public void Append_with_a_gap_violates_an_invariant() =>
        Assert.Throws<InvariantException>(() => From3To6().Append(new[] { Of(9, 8) }));

    [Fact]
    public void Compaction_keeps_the_term_before_the_first_entry()
    {
        var storage = From3To6();
        Assert.False(storage.Compact(new LogIndex(3)));
        Assert.True(storage.Compact(new LogIndex(5)));
        Assert.Equal((6UL, 6UL), (storage.FirstIndex.Value, storage.LastIndex.Value));
        Assert.True(storage.TryGetTerm(new LogIndex(5), out var term));
        Assert.Equal(new Term(5), term);
        Assert.False(storage.TryGetEntries(new LogIndex(5), new LogIndex(6), 100, out _));
    }

    [Theory]
    [InlineData(6, 6, 4)]
    [InlineData(4, 6, 5)]
    [InlineData(3, 6, 6)]
    [InlineData(0, 6, 7)]
    [InlineData(0, 5, 6)]
    public void Compaction_to_a_size_drops_only_as_many_entries_as_needed_and_allowed(
        long bytes, ulong limit, ulong first)
    {
        var storage = From3To6();
        Assert.Equal(6, storage.PayloadBytes);
        storage.CompactToBytes(bytes, new LogIndex(limit));
        Assert.Equal(first, storage.FirstIndex.Value);
    }

    [Fact]
    public void Entries_dropped_from_memory_are_read_again_once()
    {
        var source = new FakeSource();
        var storage = From3To6();
        storage.Source = source;
        Assert.True(storage.CompactToBytes(2, new LogIndex(6)));
        Assert.Equal((4UL, 5UL, 1), (storage.FirstIndex.Value, storage.UnloadedIndex.Value, storage.Count));
        Assert.Equal([3UL, 4UL, 5UL, 6UL], Terms(storage, 3, 6));

        // One read for each term, however often the entries are requested.
        Assert.Empty(Read(storage, 4));
        Assert.Empty(Read(storage, 4));
        var range = Assert.Single(source.Ranges);
        Assert.Equal(new EntryRange(new LogIndex(4), new LogIndex(5), new Term(4)), range);
        storage.AddFetched(range, new[] { Of(4, 4) });
        Assert.Equal([4UL], Read(storage, 4));
        Assert.Equal([6UL], Read(storage, 6));
        Assert.Single(source.Ranges);

        // No follower reads these entries any more.
        storage.DropIdle();
        storage.DropIdle();
        Assert.Empty(Read(storage, 4));
        Assert.Equal(2, source.Ranges.Count);
    }

    [Fact]
    public void Entries_that_cannot_be_read_again_count_as_compacted()
    {
        var source = new FakeSource();
        var storage = From3To6();
        storage.Source = source;
        storage.CompactToBytes(0, new LogIndex(6));
        Assert.Empty(Read(storage, 5));
        storage.AddFetched(source.Ranges[0], default);
        Assert.Equal((6UL, 6UL), (storage.FirstIndex.Value, storage.LastIndex.Value));
        Assert.False(storage.TryGetEntries(new LogIndex(5), new LogIndex(7), 100, out _));
        Assert.Equal([5UL, 6UL], Terms(storage, 5, 6));
        Assert.True(storage.Compact(new LogIndex(6)));
        Assert.Equal([6UL], Terms(storage, 6, 6));
    }

    [Fact]
    public void Snapshot_replaces_the_log_if_it_is_newer()
    {
        var storage = From3To6();
        Assert.False(storage.ApplySnapshot(SnapshotAt(3)));
        Assert.True(storage.ApplySnapshot(SnapshotAt(9)));
        Assert.Equal((10UL, 9UL, 0), (storage.FirstIndex.Value, storage.LastIndex.Value, storage.Count));
    }

    [Fact]
    public void Creating_a_snapshot_does_not_change_the_log()
    {
        var storage = From3To6();
        Assert.True(storage.CreateSnapshot(new LogIndex(5), ConfState.Empty, default));
        Assert.False(storage.CreateSnapshot(new LogIndex(5), ConfState.Empty, default));
        Assert.True(storage.TryGetSnapshot(out var snapshot));
        Assert.Equal((new LogIndex(5), new Term(5)), (snapshot.Metadata.Index, snapshot.Metadata.Term));
        Assert.Equal(3, storage.Count);
    }

    [Fact]
    public void Empty_storage_has_no_snapshot()
    {
        var storage = new MemoryLogStorage();
        Assert.False(storage.TryGetSnapshot(out _));
        Assert.Equal((1UL, 0UL), (storage.FirstIndex.Value, storage.LastIndex.Value));
    }

    [Fact]
    public void An_outline_is_only_for_applying_and_followers_wait_for_the_source()
    {
        var source = new FakeSource();
        var storage = From3To6();
        storage.SetHardState(new HardState(new Term(6), MemberId.None, new LogIndex(5)));
        storage.KeepAsOutline(new LogIndex(5));
        storage.Source = source;
        Assert.Equal([3UL, 4, 5, 6], Terms(storage, 3, 6));
        Assert.Empty(Read(storage, 4));
        Assert.Equal(new LogIndex(4), Assert.Single(source.Ranges).Low);
        Assert.Equal([6UL], Read(storage, 6));
        Assert.True(storage.Outline(new LogIndex(6), new LogIndex(7)).IsEmpty);

        // A failed read for a follower does not take the entries from the applier.
        storage.AddFetched(source.Ranges[0], default);
        Assert.Equal(2, storage.Outline(new LogIndex(4), new LogIndex(7)).Length);
        storage.CompactToBytes(100, new LogIndex(4));
        Assert.Equal(1, storage.Outline(new LogIndex(5), new LogIndex(7)).Length);
        storage.CompactToBytes(100, new LogIndex(5));
        Assert.True(storage.Outline(new LogIndex(5), new LogIndex(7)).IsEmpty);
    }

    [Fact]
    public void Ambiguous_entries_are_never_fetched()
    {
        var storage = From3To6();
        storage.Source = new FakeSource();
        storage.AmbiguousIndex = new LogIndex(5);
        Assert.Equal([4UL, 5, 6], Read(storage, 4));
        storage.CompactToBytes(0, new LogIndex(6));
        Assert.Equal(new LogIndex(6), storage.FirstIndex);
    }

    [Fact]
    public void Ambiguous_entries_stay_while_there_is_no_snapshot_for_a_new_member()
    {
        var first = new LogIndex(1);
        var storage = new MemoryLogStorage { Source = new FakeSource(), AmbiguousIndex = first };
        storage.Append(new[] { new Entry(new Term(1), first, EntryType.Normal, new byte[100]) });
        storage.CompactToBytes(0, first);
        Assert.Equal([1UL], Read(storage, 1));
    }

    private static ulong[] Terms(MemoryLogStorage storage, ulong first, ulong last)
    {
        var terms = new List<ulong>();
        for (var index = first; index <= last; index++)
        {
            Assert.True(storage.TryGetTerm(new LogIndex(index), out var term));
            terms.Add(term.Value);
        }

        Assert.False(storage.TryGetTerm(storage.FirstIndex.Previous.Previous, out _));
        return [.. terms];
    }

    private static ulong[] Read(MemoryLogStorage storage, ulong low)
    {
        Assert.True(storage.TryGetEntries(new LogIndex(low), storage.LastIndex.Next, 100, out var entries));
        return [.. entries.ToArray().Select(entry => entry.Index.Value)];
    }

    /// <summary>
    /// Has a snapshot at index 3 and the entries 4 to 6. Each entry has a term equal to its index and two bytes of
    /// data, and takes ten bytes when encoded.
    /// </summary>
    private static MemoryLogStorage From3To6()
    {
        var storage = new MemoryLogStorage();
        storage.ApplySnapshot(SnapshotAt(3));
        storage.Append(new[] { Of(4, 4), Of(5, 5), Of(6, 6) });
        return storage;
    }

    private static Snapshot SnapshotAt(ulong index) =>
        new(new SnapshotMetadata(new LogIndex(index), new Term(index), ConfState.Empty), default);

    private static Entry Of(ulong term, ulong index) =>
        new(new Term(term), new LogIndex(index), EntryType.Normal, "ab"u8.ToArray());

    private sealed class FakeSource : IEntrySource
    {
        public List<EntryRange> Ranges { get; } = [];

        public void Fetch(EntryRange range) => Ranges.Add(range);
    }
}

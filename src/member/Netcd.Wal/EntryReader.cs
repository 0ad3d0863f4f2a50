using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Base.TestBuilds;
using Netcd.Disk;
using Netcd.Wal.Records;
using Netcd.Wal.Segments;

namespace Netcd.Wal;

/// <summary>
/// Reads committed entries of a log that may be open for writing. It remembers where its last reads ended, so that
/// continuing there needs no search. No file stays open between reads. Not thread safe.
/// </summary>
/// <param name="disk">The disk with the log.</param>
/// <param name="directory">The log's directory.</param>
public sealed class EntryReader(IDisk disk, string directory)
{
    // This many readers can take turns without searching.
    private static int WalPlacesMax => Knob.Of(8, least: 1);

    private readonly List<Place> _places = [];

    /// <summary>
    /// Reads entries from <paramref name="low"/> up to but not including <paramref name="high"/>. Stops once they have
    /// <paramref name="bytesMax"/> of data, but returns at least one.
    /// </summary>
    /// <param name="low">The first entry. All of them must have been synced before the call.</param>
    /// <param name="high">One past the last entry.</param>
    /// <param name="term">
    /// The term of all these entries. The log may also contain entries with the same indexes that a later leader has
    /// overridden; those have other terms.
    /// </param>
    /// <param name="bytesMax">Bytes of data after which to stop.</param>
    /// <exception cref="CorruptionException">The log is damaged, or does not hold the entries.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public IReadOnlyList<Entry> Read(LogIndex low, LogIndex high, Term term, long bytesMax)
    {
        Invariant.Check(low < high, $"no entries lie between {low} and {high}");
        var place = Find(low);
        var entries = new List<Entry>();
        var bytes = 0L;
        while (true)
        {
            using var file = disk.Open($"{directory}/{place.Segment}", DiskOpenMode.Read);
            var reader = new SegmentReader(file, isLast: true, place.Crc, place.Offset);
            while (reader.Next() == RecordStep.Record)
            {
                if (reader.Type != RecordType.Entry)
                {
                    continue;
                }

                var entry = reader.BorrowEntry();
                if (entry.Index != low || entry.Term != term)
                {
                    continue;
                }

                entries.Add(entry.Data.IsEmpty ? entry : entry with { Data = entry.Data.ToArray() });
                bytes += entry.Data.Length;
                low = low.Next;
                if (low == high || bytes >= bytesMax)
                {
                    Remember(new Place(place.Segment, reader.Offset, reader.Crc, low));
                    return entries;
                }
            }

            place = new Place(Next(place.Segment, low), 0, reader.Crc, low);
        }
    }

    private Place Find(LogIndex low)
    {
        var known = _places.FindIndex(place => place.Next == low);
        if (known < 0)
        {
            return new Place(SegmentList.From(disk, directory, low)[0], 0, 0, low);
        }

        var found = _places[known];
        _places.RemoveAt(known);
        return found;
    }

    private void Remember(Place place)
    {
        if (_places.Count == WalPlacesMax)
        {
            _places.RemoveAt(0);
        }

        _places.Add(place);
    }

    private SegmentName Next(SegmentName segment, LogIndex missing)
    {
        var names = SegmentList.All(disk, directory);
        var next = names.FindIndex(name => name.Sequence == segment.Sequence + 1);
        return next >= 0 ? names[next] : throw new CorruptionException(directory, $"wal: entry {missing} is missing");
    }

    private readonly record struct Place(SegmentName Segment, long Offset, uint Crc, LogIndex Next);
}

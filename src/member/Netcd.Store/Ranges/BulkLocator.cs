using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.TestBuilds;
using Netcd.Store.Storage;

namespace Netcd.Store.Ranges;

/// <summary>
/// Turns revisions into locations. Keys next to each other were often written far apart, so many revisions are looked
/// up in their own order: each page is then visited only once, and neighbours are found from the last position.
/// </summary>
internal static class BulkLocator
{
    private const int SubBits = 20;

    // With fewer revisions than this, sorting costs more than the page misses that it saves.
    private static int SortedLookupsMin => Knob.Of(32, least: 2);

    /// <param name="view">The view with the records.</param>
    /// <param name="records">Revisions, with main as position and sub as length; replaced by their locations.</param>
    /// <param name="names">If not null, it measures each record while that is in the processor's cache.</param>
    public static void Locate(BackendView view, Span<RecordLocation> records, RangeSelection? names = null)
    {
        if (records is [var only])
        {
            records[0] = RecordLocator.LocateOne(view, new Revision(only.Position, only.Length), only.Checksum);
            names?.MeasureName(records[0]);
        }
        else if (records.Length >= SortedLookupsMin && !IsAscending(records))
        {
            LocateSorted(view, records, names);
        }
        else if (!records.IsEmpty)
        {
            LocateInOrder(view, records, names);
        }
    }

    private static void LocateInOrder(BackendView view, Span<RecordLocation> records, RangeSelection? names)
    {
        var locator = view.OpenLocator();
        for (var i = 0; i < records.Length; i++)
        {
            var record = records[i];
            locator.Locate(new Revision(record.Position, record.Length), record.Checksum, out records[i]);
            names?.MeasureName(records[i]);
        }
    }

    // Records of one transaction share their main revision. Huge numbers get a worse order, but any order is correct.
    private static long OrderOf(RecordLocation revision) => (revision.Position << SubBits) + revision.Length;

    private static bool IsAscending(ReadOnlySpan<RecordLocation> records)
    {
        for (var i = 1; i < records.Length; i++)
        {
            if (OrderOf(records[i]) < OrderOf(records[i - 1]))
            {
                return false;
            }
        }

        return true;
    }

    private static void LocateSorted(BackendView view, Span<RecordLocation> records, RangeSelection? names)
    {
        var order = Pool.Rent<long>(records.Length);
        var positions = Pool.Rent<int>(records.Length);
        try
        {
            for (var i = 0; i < records.Length; i++)
            {
                order[i] = OrderOf(records[i]);
                positions[i] = i;
            }

            Array.Sort(order, positions, 0, records.Length);
            var locator = view.OpenLocator();
            foreach (var position in positions.AsSpan(0, records.Length))
            {
                ref var record = ref records[position];
                locator.Locate(new Revision(record.Position, record.Length), record.Checksum, out record);
                names?.MeasureName(record);
            }
        }
        finally
        {
            Pool.Return(order);
            Pool.Return(positions);
        }
    }
}

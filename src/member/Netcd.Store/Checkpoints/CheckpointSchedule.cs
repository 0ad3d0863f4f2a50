using Netcd.Base;
using Netcd.Disk.Background;
using Netcd.Store.Mvcc;

namespace Netcd.Store.Checkpoints;

/// <summary>
/// Writes a checkpoint if a large database has none, after a compaction, or when so many records have followed the last
/// one that a start would be slow. It waits until one <see cref="IsDue"/>, then <see cref="IsWriting"/>, and then takes
/// a <see cref="Rest"/>.
/// </summary>
internal sealed class CheckpointSchedule(MvccStore store, CheckpointOptions options, TimeProvider time, Action onBegin)
    : IDisposable
{
    // Without a compaction, a checkpoint is due when the later records are this many times its size.
    private const int RecordBytesPerByte = 4;

    private readonly Prng _ids = new(options.Seed);
    private CheckpointWriter? _writer;
    private Rest _rest;

    public bool IsWriting => _writer is not null;

    /// <param name="state">The store's current state.</param>
    /// <param name="isLast">Whether the member is stopping. It then does not rest, and a smaller gain counts.</param>
    public bool IsDue(StoreState state, bool isLast)
    {
        if (!options.IsFor(state.Backend) || store.IsCompacting || !(isLast || _rest.IsOver(time)))
        {
            return false;
        }

        // A compaction past a checkpoint's revision makes it useless. Kubernetes compacts up to the revision at the
        // time of its last compaction, so a checkpoint from after that time survives the next one.
        return state.Checkpoint is not { } last
            || (state.CompactRevision != last.CompactRevision && state.CurrentRevision > last.Revision)
            || state.Backend.RecordCost - last.RecordCost
                >= (isLast ? last.Bytes : Math.Max(options.DatabaseBytesMin, RecordBytesPerByte * last.Bytes));
    }

    public bool TryBegin(StoreState state, bool isLast)
    {
        if (IsDue(state, isLast))
        {
            lock (state.CompactionGate)
            {
                if (!store.IsCompacting)
                {
                    _writer = new CheckpointWriter(state, store.Lessor, options, _ids.NextUInt64() | 1, time);
                    onBegin();
                }
            }
        }

        return IsWriting;
    }

    /// <summary>Does one step of the checkpoint that is being written. Returns whether more follow.</summary>
    public bool Continue()
    {
        if (_writer?.Continue() == false)
        {
            End(Rest.Shortest);
        }

        return IsWriting;
    }

    public void Finish()
    {
        while (Continue())
        {
            // The member is stopping, so there are no pauses.
        }
    }

    /// <summary>Gives up after a failure. Unless the store was only replaced, the next attempt waits long.</summary>
    public void Abandon(Exception problem) =>
        End(problem is ObjectDisposedException ? TimeSpan.Zero : 60 * Rest.Shortest);

    public void Dispose() => End(TimeSpan.Zero);

    private void End(TimeSpan restMin)
    {
        if (_writer is { } writer)
        {
            var rest = DiskPolicy.CheckpointRest(writer.Work);
            (_writer, _rest) = (null, new Rest(time.GetTimestamp(), rest > restMin ? rest : restMin));
            writer.Dispose();
        }
    }
}

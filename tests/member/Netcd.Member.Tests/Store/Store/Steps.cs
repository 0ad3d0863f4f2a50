using Netcd.Scheduling;
using Netcd.Store.Mvcc;
using Netcd.Store.Readers;

namespace Netcd.Store.Tests;

/// <summary>Runs the store's steps on the test's thread.</summary>
internal static class Steps
{
    /// <summary>Runs steps, without their pauses, until the loop is idle or has ended.</summary>
    public static void Settle(this ILoop loop)
    {
        while (loop.Step().Kind is not (NextStepKind.Idle or NextStepKind.Ended))
        {
        }
    }

    /// <summary>Copies the rest of a reader that is held; false if the copy cannot be written.</summary>
    public static bool TryMoveTo(this ISlowReader reader, ReaderCopy copy)
    {
        try
        {
            reader.BeginCopy();
            while (reader.CopyPiece(copy))
            {
            }
        }
        catch (IOException)
        {
            return false;
        }

        reader.MoveTo(copy);
        return true;
    }

    /// <summary>Runs a slice of compaction, and after its last one the commit. True if there is more to do.</summary>
    public static bool RunCompactionSlice(this MvccStore store)
    {
        if (store.CompactSlice() is { } done)
        {
            done.Backend.Commit();
            store.TryFinishCompaction(done);
        }

        return store.IsCompacting;
    }
}

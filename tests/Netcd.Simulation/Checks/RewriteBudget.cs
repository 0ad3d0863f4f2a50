using Netcd.Simulation.Cluster;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Simulation.Checks;

/// <summary>
/// A commit of deletions writes no more pages than the budget allows, in addition to its new records. The store only
/// estimates those pages. This check counts the pages that the file has really given out.
/// </summary>
internal sealed class RewriteBudget(World world)
{
    // The meta bucket, the root with its inline buckets, and the paths to the first and the last leaf.
    private const int FixedPages = 10;

    // Deletions may exceed the allowance by one leaf and its neighbour. New records copy the last leaf.
    private const int ExtraLeaves = 3;

    // bbolt does not split a leaf with this many records.
    private const int UnsplitRecordsMax = 4;

    private const int RecordOverheadBytes = 64;

    private readonly Dictionary<Machine, Seen> _seen = [];

    public void Start() => world.Cluster.Stepped += AfterStep;

    private static long OwnBytes(BackendView view, WriteBuffer buffer)
    {
        var sizes = Enumerable.Range(0, buffer.Revisions.Count).Select(buffer.Revisions.LengthAt).ToList();
        var records = 2L * sizes.Sum(static size => RecordOverheadBytes + size);
        var cursor = view.Pages.KeyCursor();
        var (last, leafMax) = (new Queue<int>(), Backend.NewDatabasePageBytes);
        for (var found = cursor.First(); found; found = cursor.Next())
        {
            last.Enqueue(RecordOverheadBytes + cursor.ValueBytes);
            leafMax = Math.Max(leafMax, last.Sum());
            if (last.Count == UnsplitRecordsMax)
            {
                last.Dequeue();
            }
        }

        return records + (FixedPages * Backend.NewDatabasePageBytes) + (ExtraLeaves * leafMax);
    }

    private static bool ChangesOtherBuckets(WriteBuffer buffer) =>
        Enum.GetValues<BucketId>().Any(bucket => bucket != BucketId.Meta && buffer.OverlayOf(bucket) is not null);

    private void AfterStep(MemberRun run)
    {
        var backend = run.Member.Store.Backend;
        if (backend.IsRetired || run.HasDamage || (!run.Member.Store.IsCompacting && !_seen.ContainsKey(run.Machine)))
        {
            return;
        }

        if (!_seen.TryGetValue(run.Machine, out var seen) || seen.Backend != backend)
        {
            _seen[run.Machine] = seen = new Seen(backend);
        }

        var view = backend.AcquireView();
        if (seen.Commit is { } commit && view.Frozen != commit.Buffer)
        {
            seen.Commit = null;
            Check(run, view, commit);
        }

        // One step can release pages, spend them on deletions, and begin their commit.
        var allowance = backend.Budget.Rewrites;
        var allowed = allowance.GrowthBytes + allowance.FreeBytes;
        if (view.Active != seen.Active)
        {
            if (view.Frozen is { DeleteCount: > 0 } frozen && frozen == seen.Active && !ChangesOtherBuckets(frozen))
            {
                seen.Commit = new Commit(frozen, view, Math.Max(seen.AllowedBytes, allowed), OwnBytes(view, frozen));
            }

            (seen.Active, seen.AllowedBytes) = (view.Active, 0);
        }

        seen.AllowedBytes = Math.Max(seen.AllowedBytes, allowed);
        view.Release();
    }

    private void Check(MemberRun run, BackendView after, Commit commit)
    {
        // The sizes describe this commit only if no other has followed in the same step.
        if (after.Sequence != commit.Before.Sequence + 1 || commit.Before.IsOfReplacedFile)
        {
            return;
        }

        world.Tally.Add("commits of deletions");
        var written = after.Pages.LiveBytes + after.Pages.ReplacedBytes - commit.Before.Pages.LiveBytes;
        if (written > commit.AllowedBytes + commit.OwnBytes)
        {
            world.Fail("page budget", $"{run.Machine.Name} has written {written} bytes for {commit.Deletes} deletions, "
                + $"but the budget allows {commit.AllowedBytes}, and the rest of the commit explains {commit.OwnBytes}");
        }
    }

    // The view is released, so only its figures may be used.
    private sealed record Commit(WriteBuffer Buffer, BackendView Before, long AllowedBytes, long OwnBytes)
    {
        public int Deletes { get; } = Buffer.DeleteCount;
    }

    private sealed class Seen(Backend backend)
    {
        public Backend Backend => backend;

        public WriteBuffer? Active { get; set; }

        /// <summary>The largest allowance while that buffer was filled.</summary>
        public long AllowedBytes { get; set; }

        public Commit? Commit { get; set; }
    }
}

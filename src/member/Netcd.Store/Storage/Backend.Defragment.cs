using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Bbolt;
using Netcd.Disk.Background;
using Netcd.Scheduling;

namespace Netcd.Store.Storage;

/// <summary>The backend's side of a <see cref="DefragmentJob"/>.</summary>
public sealed partial class Backend
{
    private readonly IWorkLane _defragmentLane;
    private readonly IWorkLane _freeingLane;
    private Task _lastAwaited = Task.CompletedTask;

    // The job that has begun, and the changes that commits have made since its last round; null at other times.
    // Guarded by the commit gate.
    private DefragmentJob? _defragmentation;
    private DefragmentChanges? _defragmentChanges;
    private volatile int _defragmentationsBegun;

    /// <summary>The old file of the last defragmentation, which may still be being freed.</summary>
    internal ReplacedDatabase? Replaced { get; private set; }

    /// <summary>Whether somebody waits for a defragmentation, which may be queued behind an automatic one.</summary>
    internal bool IsDefragmentationAwaited => !Volatile.Read(ref _lastAwaited).IsCompleted;

    /// <summary>
    /// Rewrites the file densely, after the defragmentations that were requested earlier. After a failure the old file
    /// stays in use, and the temporary one is deleted.
    /// </summary>
    /// <param name="isAutomatic">Whether nobody waits, so that the copy yields, and the old file goes slowly.</param>
    /// <exception cref="IOException">The disk failed or is full; nothing changed.</exception>
    /// <exception cref="ObjectDisposedException">The backend was retired before the end.</exception>
    public Task DefragmentAsync(bool isAutomatic = false)
    {
        var job = new DefragmentJob(this, isAutomatic);
        if (!isAutomatic)
        {
            Volatile.Write(ref _lastAwaited, job.Finished);
        }

        Invariant.Check(_defragmentLane.TryRun(job), $"a lane without a limit is full");
        return job.Finished;
    }

    /// <summary>Runs the steps of <see cref="DefragmentAsync"/> on this thread. No other may be in progress.</summary>
    public void Defragment()
    {
        var job = new DefragmentJob(this, isAutomatic: false);
        while (job.Step().Kind != NextStepKind.Ended)
        {
            // The job never pauses.
        }

        job.ThrowIfFailed();
    }

    /// <summary>Lets a job begin, and returns a name for its file.</summary>
    internal string BeginDefragmentation(DefragmentJob job)
    {
        lock (_commitGate)
        {
            // The temporary names of a retired backend belong to its successor.
            ThrowIfRetired();
            Invariant.Check(_defragmentation is null, $"two defragmentations run at once");
            _defragmentation = job;
            _defragmentationsBegun++;
        }

        if (!MayKeepOldFile())
        {
            // The copy may need the space.
            Replaced?.Dispose();
        }

        return TemporaryPath();
    }

    /// <summary>Commits, and pins the result. The changes are those since the last call; null for the first.</summary>
    internal BackendView BeginRound(out DefragmentChanges? changes)
    {
        lock (_commitGate)
        {
            ThrowIfRetired();
            CommitHeld();
            changes = _defragmentChanges;
            _defragmentChanges = new DefragmentChanges();
            return AcquireView();
        }
    }

    /// <summary>Copies the last changes while no commit can make more, and gives the copy the file's name.</summary>
    /// <returns>The replaced database, for <see cref="Free"/>.</returns>
    internal BboltDatabase SwapTo(BboltDatabase copy, BackendCopy copier, string temporary)
    {
        lock (_commitGate)
        {
            ThrowIfRetired();
            CommitHeld();
            Invariant.Check(_defragmentChanges is not null && _pending is null);
            copier.Begin(_view.Pages, _defragmentChanges);

            // The copy gets the same records, and a checkpoint knows nothing of pages.
            (copier.Tag, copier.Seal) = (_tag, _seal);
            while (copier.CopyPiece())
            {
                // The last round is short.
            }

            Failpoint.Hit("defragBeforeRename");
            _disk.Rename(temporary, _path);
            try
            {
                _disk.SyncDirectory(DirectoryOf(_path));
            }
            catch (Exception problem)
            {
                // It is unknown which of the two files a restart finds, and this process must not commit to the wrong
                // one.
                Fail(problem);
                throw;
            }

            copy.NoteRename(_path);
            var old = _database;
            _database = copy;
            _defragmentChanges = null;
            ReplaceView(new BackendPages(copy, _seal), frozen: null);
            return old;
        }
    }

    /// <summary>Begins to free the old file. Views that are still open keep its map.</summary>
    internal void Free(BboltDatabase replaced, bool slowly)
    {
        // The pauses end when the next defragmentation begins, so that old files do not pile up.
        var begun = _defragmentationsBegun;
        Replaced = new(replaced, () => slowly && begun == _defragmentationsBegun && MayKeepOldFile(), Replaced);
        Invariant.Check(_freeingLane.TryRun(Replaced), $"a lane without a limit is full");
    }

    /// <summary>Forgets a job that has ended, and deletes its file if it names one.</summary>
    internal void ForgetDefragmentation(DefragmentJob job, string? temporary)
    {
        try
        {
            if (temporary is not null && _disk.FileExists(temporary))
            {
                _disk.DeleteFile(temporary);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // Report the first failure. A file left behind is deleted when the backend is opened next.
        }

        lock (_commitGate)
        {
            if (_defragmentation == job)
            {
                (_defragmentation, _defragmentChanges) = (null, null);
            }
        }
    }

    internal void ThrowIfRetired()
    {
        if (_retired)
        {
            throw RetiredFailure();
        }
    }

    private static ObjectDisposedException RetiredFailure() =>
        new(objectName: null, "the database was closed, or replaced with a snapshot, during the defragmentation");

    // The backend is retired, so no other job can begin.
    private void EndDefragmentation()
    {
        DefragmentJob? job;
        lock (_commitGate)
        {
            job = _defragmentation;
        }

        job?.Cancel(RetiredFailure());
    }

    private bool MayKeepOldFile() => DiskPolicy.MayKeepOldDatabase(_disk, DirectoryOf(_path), SizeBytes);

    private string TemporaryPath()
    {
        var directory = DirectoryOf(_path);
        for (var number = 0; ; number++)
        {
            var path = $"{directory}/{TemporaryPrefix}.{number}";
            if (!_disk.FileExists(path))
            {
                return path;
            }
        }
    }
}

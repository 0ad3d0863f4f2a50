using System.Runtime.ExceptionServices;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Bbolt;
using Netcd.Disk.Background;
using Netcd.Scheduling;

namespace Netcd.Store.Storage;

/// <summary>
/// A job that copies the backend's file densely while reads and writes continue, including commits to the old file.
/// Changes made in the meantime are copied afterwards, in rounds. Only the last and smallest round delays commits, and
/// it does not delay writers. The new file then takes the old one's name.
/// </summary>
/// <remarks>A leader's snapshot ends the job between two steps, and deletes its file.</remarks>
internal sealed class DefragmentJob(Backend backend, bool isAutomatic) : ILoop
{
    // Held for a step, and by whoever cancels the job. Guards all fields.
    private readonly Lock _step = new();
    private readonly Completion<bool> _finished = new();
    private readonly BackgroundPace _pace = new(backend.Options.LogSyncs);
    private Stage _stage;
    private ExceptionDispatchInfo? _failure;

    // The new file, until it has the old one's name.
    private string? _temporary;
    private BboltDatabase? _copy;
    private BackendCopy? _copier;

    // The state that the next piece reads. Round 0 copies everything.
    private BackendView? _source;
    private int _round;

    private enum Stage
    {
        Begin,
        BeginRound,
        Copy,
        Swap,
        Ended,
    }

    public Task Finished => _finished.Task;

    // A round with fewer changes than this takes milliseconds, so the next one may be the last.
    private static int LastRoundRecordsMax => Knob.Of(10_000, least: 1);

    // If writers are faster than the copying, there would always be another round.
    private static int DefragmentRoundsMax => Knob.Of(5, least: 1);

    public NextStep Step()
    {
        lock (_step)
        {
            try
            {
                _stage = _stage == Stage.Ended ? _stage : Advance();
            }
            catch (Exception problem)
            {
                Fail(problem);
                if (problem is CorruptionException damage)
                {
                    backend.Options.Damage?.Report(damage);
                }
            }

            // The later rounds must catch up with the writers.
            var yields = isAutomatic && _stage == Stage.Copy && _round == 0 && !backend.IsDefragmentationAwaited;
            return _stage == Stage.Ended
                ? NextStep.Ended
                : NextStep.DiskAfter(yields ? _pace.After(_copier?.PieceBytes ?? 0) : TimeSpan.Zero);
        }
    }

    /// <summary>Ends the job after its current step, and deletes its file. Thread safe.</summary>
    public void Cancel(Exception reason)
    {
        lock (_step)
        {
            if (_stage != Stage.Ended)
            {
                Fail(reason);
            }
        }
    }

    public void ThrowIfFailed() => _failure?.Throw();

    private Stage Advance()
    {
        backend.ThrowIfRetired();
        if (_stage == Stage.Begin)
        {
            _temporary = backend.BeginDefragmentation(this);
            _copy = backend.OpenDatabase(_temporary);
            _copier = new BackendCopy(_copy);
            return Stage.BeginRound;
        }

        Invariant.Check(_temporary is not null && _copy is not null && _copier is not null);
        switch (_stage)
        {
            case Stage.BeginRound:
                _source = backend.BeginRound(out var changes);
                Failpoint.Hit("defragBeforeCopy");
                _copier.Begin(_source.Pages, changes);
                return Stage.Copy;
            case Stage.Copy:
                RenewSource(_copier);
                return _copier.CopyPiece() ? Stage.Copy : EndRound(_copier.Records);
            default:
                var replaced = backend.SwapTo(_copy, _copier, _temporary);
                (_temporary, _copy) = (null, null);
                backend.Free(replaced, isAutomatic);
                backend.ForgetDefragmentation(this, temporary: null);
                _finished.TrySetResult(true);
                return Stage.Ended;
        }
    }

    // A state that stayed pinned for a whole round would make the old file grow by every page that commits replace.
    private void RenewSource(BackendCopy copier)
    {
        var unused = backend.AcquireView();
        try
        {
            if (_source is { } old && unused.Pages != old.Pages && copier.TryMoveTo(unused.Pages))
            {
                (_source, unused) = (unused, old);
            }
        }
        finally
        {
            unused.Release();
        }
    }

    private Stage EndRound(long records)
    {
        ReleaseSource();
        var isLast = _round == DefragmentRoundsMax || (_round > 0 && records < LastRoundRecordsMax);
        _round++;
        return isLast ? Stage.Swap : Stage.BeginRound;
    }

    private void ReleaseSource()
    {
        _source?.Release();
        _source = null;
    }

    private void Fail(Exception problem)
    {
        _stage = Stage.Ended;
        _failure = ExceptionDispatchInfo.Capture(problem);
        ReleaseSource();
        try
        {
            _copy?.Dispose();
        }
        catch (IOException)
        {
            // Report the first failure.
        }

        backend.ForgetDefragmentation(this, _temporary);
        _finished.TrySetException(problem);
    }
}

using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Scheduling;
using Netcd.Store.Storage;

namespace Netcd.Store.Readers;

/// <summary>
/// A job that makes slow readers release the states that they keep. Their remaining data is copied; only if there is no
/// room for that does a reader end. Copying takes long, so it runs in parallel with commits, a piece in each step.
/// </summary>
/// <param name="readers">All slow readers.</param>
/// <param name="backend">The backend in use.</param>
/// <param name="candidates">First the readers that are merely old, then those that are in the way.</param>
/// <param name="oldCount">The number of the former.</param>
/// <param name="readerCount">The number of all slow readers.</param>
/// <param name="failed">Gets a failure that ends the job.</param>
internal sealed class ReaderRelief(
    SlowReaders readers,
    Backend backend,
    List<ISlowReader> candidates,
    int oldCount,
    int readerCount,
    Action<Exception> failed) : ILoop
{
    // Held for a step, and by whoever stops the job. Guards all fields.
    private readonly Lock _step = new();
    private readonly HashSet<BackendView> _releasedStates = [];
    private volatile bool _isEnded;
    private int _next;

    // The reader that is held, and its unfinished copy.
    private ISlowReader? _held;
    private ReaderCopy? _copy;

    /// <summary>Thread safe.</summary>
    public bool IsEnded => _isEnded;

    // Each commit can add one state that a slow reader keeps. This many are released before the next commit shows how
    // much that has freed.
    private static int ReleasedStatesMax => Knob.Of(4, least: 1);

    // Whether the reader that was taken last is in the way.
    private bool IsInTheWay => _next > oldCount;

    public NextStep Step()
    {
        lock (_step)
        {
            try
            {
                if (!_isEnded && Advance())
                {
                    return _copy is FileCopy ? NextStep.Disk : NextStep.Again;
                }
            }
            catch (Exception problem)
            {
                failed(problem);
            }

            Stop();
            return NextStep.Ended;
        }
    }

    /// <summary>Ends the job after its current step. The reader that it was copying keeps its state.</summary>
    public void Stop()
    {
        _isEnded = true;
        lock (_step)
        {
            _copy?.Dispose();
            _held?.LetGo();
            (_held, _copy) = (null, null);
        }
    }

    private bool Advance()
    {
        if (_held is { } reader)
        {
            Invariant.Check(_copy is not null);
            CopyPiece(reader, _copy);
        }
        else
        {
            Take(candidates[_next++]);
        }

        return _held is not null || _next < candidates.Count;
    }

    private void Take(ISlowReader reader)
    {
        var isDue = !IsInTheWay
            || (reader.View is { } view
                && (_releasedStates.Count < ReleasedStatesMax || _releasedStates.Contains(view)));
        if (!isDue || !readers.TryHold(reader))
        {
            return;
        }

        if (IsInTheWay && !KeepsMuch(reader))
        {
            reader.LetGo();
            return;
        }

        var bytes = reader.RemainingBytes;
        _copy = readers.Copies.TryMakeInMemory(bytes)
            ?? (IsInTheWay ? readers.Copies.TryMakeOnDisk(backend.ScratchFiles, bytes) : null);
        if (_copy is null)
        {
            GiveUp(reader);
            return;
        }

        _held = reader;
        reader.BeginCopy();
    }

    private void CopyPiece(ISlowReader reader, ReaderCopy copy)
    {
        try
        {
            if (reader.CopyPiece(copy))
            {
                return;
            }
        }
        catch (IOException)
        {
            (_held, _copy) = (null, null);
            copy.Dispose();
            GiveUp(reader);
            return;
        }

        (_held, _copy) = (null, null);
        CountState(reader);
        reader.MoveTo(copy);
    }

    // There is no room for a copy.
    private void GiveUp(ISlowReader reader)
    {
        if (IsInTheWay && reader.MayEnd)
        {
            CountState(reader);
            reader.End();
        }
        else
        {
            reader.LetGo();
        }
    }

    private void CountState(ISlowReader reader)
    {
        if (IsInTheWay && reader.View is { } view)
        {
            _releasedStates.Add(view);
        }
    }

    // A database image may be what takes the space. Nothing is gained then from a list that began long after it.
    private bool KeepsMuch(ISlowReader reader) =>
        reader.View is { } view
        && (view.IsOfReplacedFile
            || (backend.Budget.AreReadersInTheWay
                && backend.HeldBytesOf(view) >= backend.HeldBytes / (2 * readerCount)));
}

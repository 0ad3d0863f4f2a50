using Netcd.Bbolt;
using Netcd.Disk.Background;
using Netcd.Scheduling;

namespace Netcd.Store.Storage;

/// <summary>
/// A job that frees the old file of a defragmentation. That takes a sync for every few megabytes, and <c>etcdctl</c>
/// waits only five seconds for its answer.
/// </summary>
/// <remarks>The file shrinks only after the rename is durable, and only if nobody reads it.</remarks>
/// <param name="database">The old file.</param>
/// <param name="mayPause">Called after each step.</param>
/// <param name="earlier">The job before this one in the lane. It is disposed with this one.</param>
internal sealed class ReplacedDatabase(BboltDatabase database, Func<bool> mayPause, ReplacedDatabase? earlier)
    : ILoop, IDisposable
{
    // Readers of the old file get a second to finish, so that it can be freed gradually. Only slow clients need longer.
    // The last of them then frees all blocks at once.
    private const int PausesMax = 50;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    // Held for a step, and while the file is closed.
    private readonly Lock _step = new();
    private volatile bool _isEnded = !database.BeginDisposeReplaced();
    private ReplacedDatabase? _earlier = earlier;
    private int _pauses;

    public NextStep Step()
    {
        lock (_step)
        {
            if (!_isEnded && database.OpenReadTransactions > 0)
            {
                if (_pauses++ < PausesMax)
                {
                    return NextStep.Pause(Pause);
                }
            }
            else if (!_isEnded && database.TryShrinkReplaced())
            {
                return mayPause() ? NextStep.Pause(DiskPolicy.FreeingPause) : NextStep.Disk;
            }

            Dispose();
            return NextStep.Ended;
        }
    }

    /// <summary>Frees the rest of the file at once, after the current step. Thread safe.</summary>
    public void Dispose()
    {
        _isEnded = true;
        lock (_step)
        {
            _earlier?.Dispose();
            _earlier = null;
            database.Dispose();
        }
    }
}

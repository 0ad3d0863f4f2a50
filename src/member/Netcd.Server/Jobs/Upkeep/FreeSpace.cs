using Netcd.Scheduling;
using Netcd.Server.Loops.Shared;

namespace Netcd.Server.Jobs.Upkeep;

/// <summary>Measures the room on a member's disks. A disk that hangs holds one thread at most. Thread safe.</summary>
public sealed class FreeSpace
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly MemberCore _core;
    private readonly Lock _gate = new();
    private IWorkLane? _lane;
    private Task<(long?, long?)>? _measurement;

    internal FreeSpace(MemberCore core) => _core = core;

    /// <summary>The free bytes for the database and for the log; null if the disk fails or does not answer.</summary>
    public async Task<(long? Database, long? Log)> MeasureAsync()
    {
        Task<(long?, long?)> measurement;
        lock (_gate)
        {
            if (_measurement is not { IsCompleted: false })
            {
                _lane ??= _core.Options.Runtime.NewLane("free space", 1, WorkLanes.BoundedByCallers);
                _measurement = _lane.RunAsync(() => (BytesIn(_core.Layout.Snapshots), BytesIn(_core.Layout.Wal)));
            }

            measurement = _measurement;
        }

        try
        {
            return await measurement.WaitAsync(Patience, _core.Options.Time);
        }
        catch (TimeoutException)
        {
            return (null, null);
        }
    }

    private long? BytesIn(string directory)
    {
        try
        {
            return _core.Options.Disk.FreeBytes(directory);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

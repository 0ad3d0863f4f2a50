using Netcd.Base;
using Netcd.Disk;
using Netcd.Store.Storage;

namespace Netcd.Store.Checkpoints;

/// <summary>Settings for the checkpoints of a member's index. See docs/adr/0020-a-checkpoint-of-the-index.md.</summary>
public sealed record CheckpointOptions
{
    /// <summary>How a finding begins if the file is sound, but the index from a checkpoint was not.</summary>
    public const string DifferenceText = "differs from the checkpoint";

    public required IDisk Disk { get; init; }

    /// <summary>The existing folder for the files.</summary>
    public required string Directory { get; init; }

    public ulong ClusterId { get; init; }

    public MemberId MemberId { get; init; }

    /// <summary>Smaller databases are scanned, and get no checkpoint. If negative, all are.</summary>
    public long DatabaseBytesMin { get; init; }

    /// <summary>For the names of the files. Copies of a data directory need different ones.</summary>
    public ulong Seed { get; init; }

    /// <summary>The time between two checks of the whole database; zero for none.</summary>
    public TimeSpan ScrubInterval { get; init; }

    public ICheckpointLog? Log { get; init; }

    /// <summary>Deletes the checkpoints of a database that is not open, so that its next start scans it.</summary>
    public void DeleteAll() => new CheckpointCleaner(this).DeleteAll();

    internal bool IsFor(Backend backend) => DatabaseBytesMin >= 0 && backend.SizeBytes >= DatabaseBytesMin;
}

using Netcd.Recording.Proving;

namespace Netcd.Recording;

/// <summary>What lasts for a whole run of the recorder, whichever member it is connected to.</summary>
internal sealed record RecorderParts(
    RecorderOptions Options, SteadyClock Clock, RecorderReport Report, SnapshotSchedule Snapshots,
    HashSchedule Hashes);

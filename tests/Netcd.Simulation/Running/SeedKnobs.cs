using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.Simulation.Faults;

namespace Netcd.Simulation.Running;

/// <summary>The values of the knobs in one run. None depends on the order in which they are asked for.</summary>
/// <param name="seed">The seed.</param>
/// <param name="setup">Its themes make some knobs small. Its faults say whether queues may overflow.</param>
internal sealed class SeedKnobs(ulong seed, RunSetup setup)
{
    private const int UsualPercent = 10;

    private static readonly string[] Queues =
    [
        "UnappliedEntriesMax", "PendingRequestsMax", "PendingBytesMax", "PeerMessagesMax", "PeerMessageBytesMax",
        "PeerProposalsMax", "SnapshotRequestsMax", "StreamMessagesMax", "StreamBytesMax", "PipelineMessagesMax",
        "CopyFilesMax",
    ];

    private static readonly (Theme Theme, string[] Knobs)[] Favored =
    [
        (Theme.CatchUp, ["MemorySnapshotEntries", "SpareEntriesMax", "SpareBytesMax", "SnapshotReleaseDelay"]),
        (Theme.History, ["IndexLeafSlots", "LeavesBetweenSearches", "SlicesPerCommitMax", "DirtyDeletesMax", "DroppedPerSlice", "CheckpointRestMilliseconds"]),
        (Theme.Load, ["ForwardWindowMessages", "ForwardedBytesMax", "StreamFlushBytes"]),
        (Theme.Space, ["HeldBytesMin", "RewriteBytesMin", "DatabaseGrowthBytes"]),
        (Theme.Leases, ["LeaseCheckpointMilliseconds"]),
        (Theme.Upkeep, ["DefragmentPieceBytes", "LastRoundRecordsMax", "OrphanStepBytes"]),
    ];

    // Names are literals, so equal ones are one object.
    private readonly Dictionary<object, (long Usual, long Value)> _values = new(ReferenceEqualityComparer.Instance);

    public string Describe() => string.Join(
        ", ", _values.Where(knob => knob.Value.Value != knob.Value.Usual).Select(knob => $"{knob.Key}={knob.Value.Value}").Order());

    public long Draw(string name, long least, long usual)
    {
        if (_values.TryGetValue(name, out var known))
        {
            Invariant.Check(known.Usual == usual, $"two knobs are called {name}");
            return known.Value;
        }

        var prng = new Prng(name.Aggregate(seed, static (hash, letter) => (hash * 31) + letter));

        // The usual number of threads depends on the machine, and a seed must not.
        var value = name.EndsWith("Threads", StringComparison.Ordinal) ? prng.Next(2, 16)
            : !setup.Faults.Contains(FaultKind.TightQueues) && Queues.Contains(name) ? Roomy(name, usual)
            : IsFavored(name) && prng.Percent(75) ? prng.Wild(least, Math.Min(usual, least * 2))
            : prng.Percent(UsualPercent) ? usual
            : prng.Percent(30) ? least
            : prng.Wild(least, Math.Min(usual, prng.Percent(85) ? least * 32 : usual));

        // One small append for each round trip cannot carry a burst in time, which counts as a fault.
        value = name == "InflightMessagesMax" && !setup.IsStrained ? Math.Max(value, 16) : value;
        _values[name] = (usual, value);
        return value;
    }

    private bool IsFavored(string name) => Array.Exists(Favored, favored => setup.Has(favored.Theme) && favored.Knobs.Contains(name));

    // As in production, a stream holds four times the proposals that a follower may forward, beside its other messages.
    private static long Roomy(string name, long usual) =>
        name == "StreamMessagesMax" ? Math.Min(usual, (4 * MemberLimits.ForwardWindowMessages) + 16) : usual;
}

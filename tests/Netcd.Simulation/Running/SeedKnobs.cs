using Netcd.Base;
using Netcd.Server;

namespace Netcd.Simulation.Running;

/// <summary>The values of the knobs in one run. Each depends on the seed and its name alone.</summary>
/// <param name="seed">The seed.</param>
/// <param name="hasTightQueues">Whether requests may be refused, and messages dropped, for lack of room.</param>
internal sealed class SeedKnobs(ulong seed, bool hasTightQueues)
{
    private const int UsualPercent = 10;

    private static readonly string[] Queues =
    [
        "UnappliedEntriesMax", "PendingRequestsMax", "PendingBytesMax", "PeerMessagesMax", "PeerMessageBytesMax",
        "PeerProposalsMax", "SnapshotRequestsMax", "StreamMessagesMax", "StreamBytesMax", "PipelineMessagesMax",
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
            : !hasTightQueues && Queues.Contains(name) ? Roomy(name, usual)
            : prng.Percent(UsualPercent) ? usual
            : prng.Percent(30) ? least
            : prng.Wild(least, Math.Min(usual, prng.Percent(85) ? least * 32 : usual));
        _values[name] = (usual, value);
        return value;
    }

    // As in production, a stream holds four times the proposals that a follower may forward, beside its other messages.
    private static long Roomy(string name, long usual) =>
        name == "StreamMessagesMax" ? Math.Min(usual, (4 * MemberLimits.ForwardWindowMessages) + 16) : usual;
}

using Netcd.Base;
using Netcd.Raft.Messages;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Checks;

/// <summary>
/// In one term, a leader sends a follower at most twice the bytes of the different entries among them. Each loss on that link allows
/// them once more. A rejection, or a loss that the transport reports, allows them twice: in its probe, and again if an older
/// acknowledgement follows, as in etcd.
/// </summary>
internal sealed class TrafficBudget(World world)
{
    private const int Multiple = 2;
    private const int EntryBytes = 16;

    private readonly Dictionary<(MemberRun Leader, Machine To, MemberRun? Follower, Term Term), Sent> _sent = [];
    private readonly Dictionary<(MemberRun Leader, Machine To, Term Term), int> _lossesBefore = [];

    // All of a term count, because a rejection of an empty probe may still be under way when the first entries are sent.
    private readonly Dictionary<(Machine Leader, Machine Follower, Term Term), int> _rejections = [];

    public void Start() => world.Cluster.Sending += OnSending;

    private void OnSending(MemberRun run, Message message)
    {
        if (message is { Type: MessageType.AppResp, Reject: true } && MachineOf(message.To) is { } leader)
        {
            var rejected = (leader, run.Machine, message.Term);
            _rejections[rejected] = _rejections.GetValueOrDefault(rejected) + 1;
        }

        // A repeated probe at the start of the log has the first entry, once in a tick.
        if (message is (not { Type: MessageType.App, Entries.IsEmpty: false }) or { Index.Value: 0, Entries.Length: 1 }
            || MachineOf(message.To) is not { } follower)
        {
            return;
        }

        var (link, key) = (world.Network.Link(run.Machine, follower), (run, follower, follower.Run, message.Term));

        // A loss may cause a repeat after the follower's process has ended.
        _lossesBefore.TryAdd((run, follower, message.Term), link.Losses);
        var sent = _sent.TryGetValue(key, out var known) ? known : _sent[key] = new Sent(_lossesBefore[(run, follower, message.Term)]);
        foreach (var entry in message.Entries.Span)
        {
            sent.Bytes += EntryBytes + entry.Data.Length;
            sent.DifferentBytes += sent.Indexes.Add(entry.Index) ? EntryBytes + entry.Data.Length : 0;
        }

        var losses = link.Losses - sent.LossesBefore + (2 * _rejections.GetValueOrDefault((run.Machine, follower, message.Term)));
        if (sent.Bytes > (Multiple + losses) * sent.DifferentBytes)
        {
            world.Fail("traffic", $"{run.Machine.Name} has sent {follower.Name} {sent.Bytes} bytes for entries of {sent.DifferentBytes}, after {losses} losses");
        }
    }

    private Machine? MachineOf(MemberId id) => world.Cluster.Machines.FirstOrDefault(machine => machine.Id == id);

    private sealed record Sent(int LossesBefore)
    {
        public HashSet<LogIndex> Indexes { get; } = [];

        public long Bytes { get; set; }

        public long DifferentBytes { get; set; }
    }
}

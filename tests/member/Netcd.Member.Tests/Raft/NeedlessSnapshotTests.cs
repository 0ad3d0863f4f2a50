using Netcd.Base;
using Netcd.Raft.Messages;

namespace Netcd.Raft.Tests;

/// <summary>A leader can underrate a follower's log. That must not stop one that cannot send snapshots, as in quarantine.</summary>
public sealed class NeedlessSnapshotTests
{
    [Fact]
    public void After_a_failed_snapshot_the_leader_asks_where_the_log_ends()
    {
        var lone = LeaderWithShortLog();

        // Member 2 has received more than the leader has heard of.
        lone.Step(2, MessageType.AppResp, new Message { Type = MessageType.AppResp, Index = new LogIndex(1) });
        lone.Step(2, MessageType.HeartbeatResp);
        Assert.Contains(lone.Drain(), message => message is { Type: MessageType.Snap, To.Value: 2 });
        lone.Node.ReportSnapshot(new MemberId(2), SnapshotDelivery.Failed);

        lone.Step(2, MessageType.HeartbeatResp);
        var probe = Assert.Single(lone.Drain());
        Assert.Equal((MessageType.App, lone.Node.LastIndex, 0), (probe.Type, probe.Index, probe.Entries.Length));

        lone.Step(2, MessageType.AppResp, new Message
        {
            Type = MessageType.AppResp, Index = probe.Index, Reject = true, RejectHint = new LogIndex(4), LogTerm = new Term(1),
        });
        Assert.Equal([5UL, 6UL], Assert.Single(lone.Drain()).Entries.ToArray().Select(entry => entry.Index.Value));
    }

    [Fact]
    public void The_empty_answer_to_a_heartbeat_of_an_earlier_term_causes_no_snapshot()
    {
        // Found by the simulator with seed 109102400.
        var lone = LeaderWithShortLog();
        lone.Step(2, MessageType.AppResp);
        lone.Step(2, MessageType.HeartbeatResp);

        Assert.Equal([MessageType.App], lone.Drain().Select(message => message.Type).Distinct());
    }

    // It has committed entries 1 to 6 with member 3, and keeps those from 5 on.
    private static LoneNode LeaderWithShortLog()
    {
        var lone = LoneNode.Leader(logTerms: [1, 1, 1, 1, 1]);
        lone.Step(3, MessageType.AppResp, new Message { Type = MessageType.AppResp, Index = lone.Node.LastIndex });
        lone.Drain();
        lone.Memory.CreateSnapshot(new LogIndex(4), lone.Storage.InitialConfState, default);
        lone.Memory.Compact(new LogIndex(4));
        return lone;
    }
}

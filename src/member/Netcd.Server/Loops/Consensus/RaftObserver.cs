using Netcd.Base;
using Netcd.Server.Loops.Leading;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Snapshots;

namespace Netcd.Server.Loops.Consensus;

/// <summary>Acts on the raft loop's ticks and leaders. Its state belongs to that loop.</summary>
internal sealed class RaftObserver(
    MemberCore core,
    LeasePrimacy primacy,
    LeaderLookup leaders,
    IUpkeep upkeep,
    Housekeeper housekeeper) : IRaftObserver
{
    // Ticks to skip once the other members are connected; 0 if that is done, or not wanted.
    private ulong _ticksToAdvance = core.Options is { InitialElectionTickAdvance: true, Transport: not null }
        ? (ulong)Math.Max(0, core.Options.ElectionTicks - 2)
        : 0;

    public void LeaderChanged(MemberId before, MemberId leader, bool isLeader, Term term)
    {
        core.CheckRaftLoop();
        if (!isLeader)
        {
            primacy.Demote();
        }

        if (leader != before)
        {
            core.Log(RaftLogLevel.Information, LeaderLine.Of(core.Id, before, leader, term));
            leaders.LeaderChanged();
        }

        if (leader != before && !leader.IsNone)
        {
            core.Options.Metrics.LeaderChanges.Increment();
            core.Status.LeaderSince = core.Options.Time.GetTimestamp();
            upkeep.LeaderFound();
        }
    }

    public void Ticked(ulong ticks)
    {
        core.CheckRaftLoop();
        NoteTick();
        primacy.KeepCounting();
        if (_ticksToAdvance > 0)
        {
            AdvanceTicksIfConnected(ticks);
        }

        upkeep.Ticked(ticks);
        housekeeper.Ticked(ticks);
    }

    // A member that has just started cannot have heard from a leader long ago. Once the others are connected and have
    // had two ticks to announce a leader, it need not wait for the whole first election timeout. Source: adjustTicks of
    // etcd's server.go.
    private void AdvanceTicksIfConnected(ulong ticks)
    {
        var active = 0;
        foreach (var member in core.Cluster.Members)
        {
            active += member.Id != core.Id && core.Options.Transport?.ActiveSince(member.Id) is not null ? 1 : 0;
        }

        if (core.Status.Leader.IsNone && active > 1)
        {
            core.Raft.Post(RaftInput.AdvanceTicks(_ticksToAdvance));
            core.Log(
                RaftLogLevel.Information,
                "initialized peer connections; fast-forwarding election ticks",
                ("local-member-id", core.Id),
                ("forward-ticks", _ticksToAdvance),
                ("active-remote-members", active));
        }

        var isOver = active > 1 || !core.Status.Leader.IsNone
            || ticks * core.Options.TickInterval.TotalSeconds > MemberLimits.TickAdvanceWait.TotalSeconds;
        _ticksToAdvance = isOver ? 0 : _ticksToAdvance;
    }

    // A leader that ticks late sends its heartbeats late, and may lose its followers. Upstream counts each heartbeat
    // that is sent more than two intervals after the previous one (server/etcdserver/raft.go, processMessages).
    private void NoteTick()
    {
        var last = core.Status.LastTick;
        var now = core.Options.Time.GetTimestamp();
        core.Status.LastTick = now;
        var others = core.Cluster.Members.Count - 1;
        if (last != 0 && others > 0 && core.Status.Leader == core.Id
            && core.Options.Time.GetElapsedTime(last, now) is var passed && passed > 2 * core.Options.TickInterval)
        {
            core.Options.Metrics.HeartbeatsLate.Add(others);
            core.Log(
                RaftLogLevel.Warning,
                "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow "
                + "disk",
                ("heartbeat-interval", core.Options.TickInterval),
                ("expected-duration", 2 * core.Options.TickInterval),
                ("exceeded-duration", passed - (2 * core.Options.TickInterval)));
        }
    }
}

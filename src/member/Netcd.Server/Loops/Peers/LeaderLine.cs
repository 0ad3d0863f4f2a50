using Netcd.Base;

namespace Netcd.Server.Loops.Peers;

/// <summary>The log line for a change of leader, which alerts search for. Upstream: raft/node.go.</summary>
internal static class LeaderLine
{
    internal static string Of(MemberId member, MemberId before, MemberId leader, Term term) =>
        leader.IsNone ? $"raft.node: {member} lost leader {before} at term {term}"
        : before.IsNone ? $"raft.node: {member} elected leader {leader} at term {term}"
        : $"raft.node: {member} changed leader from {before} to {leader} at term {term}";
}

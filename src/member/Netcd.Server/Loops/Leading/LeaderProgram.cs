using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;

namespace Netcd.Server.Loops.Leading;

/// <summary>Finds out whether the leader runs Go etcd, once in a term and only on demand. Thread safe.</summary>
internal sealed class LeaderProgram(MemberCore core, PeerPrograms peers)
{
    // Zero while no question is open or answered.
    private ulong _askedTerm;
    private ulong _etcdTerm;

    /// <summary>False until the leader has answered.</summary>
    internal bool IsEtcd()
    {
        var (term, id) = (core.Status.Term, core.Status.Leader);
        if (core.Cluster.TryFind(id, out var leader) && Interlocked.Exchange(ref _askedTerm, term.Value) != term.Value)
        {
            core.Lifetime.Run(() => AskAsync(leader, term));
        }

        return Volatile.Read(ref _etcdTerm) == term.Value;
    }

    private async Task AskAsync(ClusterMember leader, Term term)
    {
        await Task.Yield();
        var isNetcd = await peers.IsNetcdAsync(leader);
        if (isNetcd == false)
        {
            Volatile.Write(ref _etcdTerm, term.Value);
        }
        else if (isNetcd is null)
        {
            await Task.Delay(core.Options.ElectionTimeout, core.Options.Time);
            Interlocked.CompareExchange(ref _askedTerm, 0, term.Value);
        }
    }
}

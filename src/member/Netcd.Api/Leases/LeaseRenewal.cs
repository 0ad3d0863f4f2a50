using Netcd.Base;
using Netcd.Server.Loops.Peers;

namespace Netcd.Api.Leases;

/// <summary>A renewal in progress: the lease, the header of its answers, and the result once it is complete.</summary>
internal sealed class LeaseRenewal(LeaseId id, int requests, long revision, Term term)
{
    private PeerLeaseRenewal _result;
    private bool _isDone;

    public LeaseId Id { get; } = id;

    /// <summary>Number of requests that are still to be answered.</summary>
    public int Requests { get; set; } = requests;

    public long Revision { get; } = revision;

    public Term Term { get; } = term;

    public bool IsDone => Volatile.Read(ref _isDone);

    /// <summary>
    /// The reason why there is no answer. A lease that does not exist does have an answer, with a TTL of zero.
    /// </summary>
    public Refusal Refusal => _result.Refusal == Refusal.LeaseNotFound ? Refusal.None : _result.Refusal;

    public long TtlSeconds => _result.TtlSeconds;

    /// <summary>Sets the result. Called once, by any thread.</summary>
    public void End(in PeerLeaseRenewal result)
    {
        _result = result;
        Volatile.Write(ref _isDone, true);
    }
}

using Netcd.Base;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Requests;
using Netcd.Store.Leases;

namespace Netcd.Offline.Salvaging.Guessing;

/// <summary>The leases during a <see cref="GuessedReplay"/>, in which grants and revocations may be lost.</summary>
internal sealed class GuessedLeases(MemberParts parts, StateCopy copy, GuessedKeys keys)
{
    /// <summary>The time to live of a lease whose record is lost. That is how long Kubernetes keeps events.</summary>
    internal const long TtlSeconds = 3600;

    private readonly HashSet<LeaseId> _assumed = [.. copy.AssumedLeases];
    private readonly HashSet<LeaseId> _revoked = [];

    /// <summary>The number of leases that exist only because a key names them.</summary>
    internal int Assumed => copy.LacksLeases || HasLostEntries ? _assumed.Count(parts.Lessor.Contains) : 0;

    /// <summary>Whether entries after the state are lost, which may have granted leases.</summary>
    internal bool HasLostEntries { get; set; }

    /// <summary>Whether the state has applied the current entry.</summary>
    internal bool IsInPast { get; private set; } = true;

    /// <summary>Whether a put has found this lease. Grants it if its grant may be lost.</summary>
    internal bool Admit(LeaseId id)
    {
        if (id.IsNone || parts.Lessor.Contains(id))
        {
            return true;
        }

        if (_revoked.Contains(id) || !(IsInPast || HasLostEntries || copy.LacksLeases))
        {
            return false;
        }

        _assumed.Add(id);
        return parts.Lessor.Grant(id, TtlSeconds, out _) == LeaseStatus.Ok;
    }

    internal void Grant(in LeaseGrantRequestView request)
    {
        _revoked.Remove(request.Id);
        if (!request.Id.IsNone && parts.Lessor.Grant(request.Id, request.TtlSeconds, out _) == LeaseStatus.Ok
            && IsInPast && !copy.LacksLeases)
        {
            _assumed.Add(request.Id);
        }
    }

    internal void Revoke(LeaseId id)
    {
        // This revocation is older than the state, which has the lease. So it was granted again later, and stays.
        if (IsInPast && !copy.LacksLeases && !_assumed.Contains(id) && parts.Lessor.Contains(id))
        {
            return;
        }

        _revoked.Add(id);
        _assumed.Remove(id);
        if (parts.Lessor.BeginRevoke(id, out var attached) == LeaseStatus.Ok)
        {
            var transaction = parts.Store.BeginWrite();
            foreach (var key in attached)
            {
                keys.Delete(transaction, key);
            }

            parts.Lessor.CompleteRevoke(id);
            transaction.End();
        }
    }

    /// <summary>Ends the leases that the sound bucket of the state lacks, with their keys.</summary>
    internal void ReachState()
    {
        if (!copy.LacksLeases)
        {
            _assumed.ToList().ForEach(Revoke);
        }

        IsInPast = false;
    }
}

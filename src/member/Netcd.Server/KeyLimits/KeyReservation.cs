namespace Netcd.Server.KeyLimits;

/// <summary>
/// The room that one request has taken under limited prefixes. It passes the request's result on, and gives the room
/// back at that moment, because from then on the store counts the keys.
/// </summary>
public sealed class KeyReservation : IProposalWaiter
{
    private readonly PrefixAccounts _accounts;
    private readonly PrefixAccount _account;
    private readonly long _keys;
    private readonly KeyReservation? _next;
    private IProposalWaiter? _waiter;

    internal KeyReservation(PrefixAccounts accounts, PrefixAccount account, long keys, KeyReservation? next) =>
        (_accounts, _account, _keys, _next) = (accounts, account, keys, next);

    bool IProposalWaiter.IsAbandoned => _waiter is { IsAbandoned: true };

    /// <summary>Returns the waiter with which the request must be proposed.</summary>
    public IProposalWaiter Around(IProposalWaiter waiter)
    {
        _waiter = waiter;
        return this;
    }

    void IProposalWaiter.Applied(in ApplyAnswer answer)
    {
        Release();
        _waiter?.Applied(answer);
    }

    // A member whose disk hangs still forwards writes, which time out here and are applied by the others.
    void IProposalWaiter.Refused(Refusal refusal)
    {
        var number = _accounts.NextDoubt();
        for (var part = this; part is not null; part = part._next)
        {
            part._account.Doubt(part._keys, number);
        }

        _waiter?.Refused(refusal);
    }

    internal void Release()
    {
        for (var part = this; part is not null; part = part._next)
        {
            part._account.Release(part._keys);
        }
    }
}

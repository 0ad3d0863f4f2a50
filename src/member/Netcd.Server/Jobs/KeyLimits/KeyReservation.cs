using Netcd.Server.Loops;

namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>
/// The room that one request has taken under limited prefixes. It passes the request's result on, and gives the room
/// back at that moment, because from then on the store counts the keys.
/// </summary>
public sealed class KeyReservation : IProposalWaiter
{
    private readonly PrefixAccounts _accounts;
    private readonly PrefixAccount _sum;
    private long _keys;

    // Most requests take one key each under one or two prefixes, and need no list.
    private PrefixAccount? _first;
    private PrefixAccount? _second;
    private List<(PrefixAccount Account, long Keys)>? _others;
    private IProposalWaiter? _waiter;

    internal KeyReservation(PrefixAccounts accounts) => (_accounts, _sum) = (accounts, accounts.Sorted);

    /// <summary>For keys that are reserved already, under no particular prefix.</summary>
    internal KeyReservation(PrefixAccounts accounts, long keys) =>
        (_accounts, _sum, _keys) = (accounts, accounts.Unsorted, keys);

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
        _sum.Doubt(_keys, number);
        _first?.Doubt(1, number);
        _second?.Doubt(1, number);
        _others?.ForEach(part => part.Account.Doubt(part.Keys, number));

        _waiter?.Refused(refusal);
    }

    internal void Add(PrefixAccount account, long keys)
    {
        _sum.Reserve(keys);
        _keys += keys;
        if (keys != 1 || _second is not null)
        {
            (_others ??= []).Add((account, keys));
        }
        else if (_first is null)
        {
            _first = account;
        }
        else
        {
            _second = account;
        }
    }

    internal void Release()
    {
        _sum.Release(_keys);
        _first?.Release(1);
        _second?.Release(1);
        _others?.ForEach(static part => part.Account.Release(part.Keys));
    }
}

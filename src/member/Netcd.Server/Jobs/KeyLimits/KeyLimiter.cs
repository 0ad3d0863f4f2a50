using Netcd.Base.TestBuilds;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Requests;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>
/// Checks puts and transactions against <c>--key-limits</c> before they are proposed. Applying never does, so members
/// with other rules, Go members and replays of the log get the same keys. It only reads the store. Thread safe.
/// </summary>
/// <remarks>
/// <see cref="TryAdmit"/> is quick, and can only let a request pass. If it does not, the caller waits for a read index
/// and asks <see cref="Decide"/>. So a member that lags never takes an update for a new key.
/// <para>
/// The quick check counts every put as a new key, in both branches, together with the proposals that are under way.
/// While every prefix has much room, a put is not matched with the rules, and counts for every prefix until it is
/// applied.
/// </para>
/// </remarks>
public sealed class KeyLimiter(MvccStore store, KeyLimitSource source)
{
    // A key with more limited prefixes does not pass the quick check.
    private const int QuickMatchesMax = 8;

    private volatile LeastRoom? _least;

    /// <summary>To be noted before the read index for <see cref="Decide"/>.</summary>
    public long Doubts => Accounts.Doubts;

    internal PrefixAccounts Accounts { get; } = new();

    // With more room than this, a put reserves a key without looking whether it is new. With less, updates must not
    // take the room that new keys need.
    private static int PlentyOfKeys => Knob.Of(1024, least: 16);

    // The quick check runs on a socket's thread. Each put and each of its prefixes is a step.
    private static int QuickLimitStepsMax => Knob.Of(1024, least: 1);

    /// <summary>Whether the request stays within the limits, whichever branches it takes.</summary>
    /// <param name="kind">The request's kind.</param>
    /// <param name="message">The request.</param>
    /// <param name="reservation">If there is one, the request must be proposed with it.</param>
    public bool TryAdmit(InternalRequestKind kind, ReadOnlySpan<byte> message, out KeyReservation? reservation)
    {
        if (HasRoomAnywhere(kind, message, out reservation))
        {
            return true;
        }

        var check = new QuickCheck(source.Rules);
        var fits = kind switch
        {
            InternalRequestKind.Put => Fits(PutRequestView.Parse(message), ref check),
            InternalRequestKind.Txn => Fits(TxnRequestView.Parse(message), ref check),
            _ => true,
        };
        if (!fits)
        {
            check.Reservation?.Release();
        }

        reservation = fits ? check.Reservation : null;
        return fits;
    }

    /// <summary>Checks what the request would do now. Call it on a worker, after a read index.</summary>
    /// <param name="kind">A put or a transaction.</param>
    /// <param name="message">The request.</param>
    /// <param name="doubts"><see cref="Doubts"/> before the read index.</param>
    public KeyLimitVerdict Decide(InternalRequestKind kind, ReadOnlySpan<byte> message, long doubts)
    {
        var rules = source.Rules;
        var growths = KeyGrowth.Of(store, rules, kind, message);
        if (growths.Find(static one => one.IsExcess) is { } excess)
        {
            return new KeyLimitVerdict { Excess = excess };
        }

        var (reservation, fits, needsDeletions) = (new KeyReservation(Accounts), true, false);
        foreach (var (before, created, _) in growths)
        {
            Accounts.Settle(before.Prefix.ToArray(), doubts);
            var (account, reserved) = Accounts.Reserve(before.Rule, before.Prefix.Span, created);
            reservation.Add(account, created);
            reserved += Accounts.Unsorted.Reserved;
            if (reserved + account.Count(store) > before.Rule.KeysMax)
            {
                // Two requests may delete the same key. So one that needs that room goes alone.
                (fits, needsDeletions) = (fits && reserved == created, true);
            }
        }

        try
        {
            // Another one may have been applied just before the reservation.
            fits = fits && (!needsDeletions || AreWithin(KeyGrowth.Of(store, rules, kind, message), growths));
        }
        catch
        {
            reservation.Release();
            throw;
        }

        if (fits)
        {
            return new KeyLimitVerdict { Reservation = reservation };
        }

        reservation.Release();
        return new KeyLimitVerdict { MustWait = true };
    }

    /// <summary>Returns the fullest prefixes of each rule, and notes the least room of any. May take long.</summary>
    public IReadOnlyList<PrefixCount> Survey(int prefixesPerRule, CancellationToken cancellation)
    {
        var (rules, created) = (source.Rules, store.CreatedKeys);
        List<PrefixCount> fullest =
        [
            .. rules.All.Where(static rule => rule.Action != KeyLimitAction.None)
                .SelectMany(rule => KeySurvey.Fullest(store, rules, rule, prefixesPerRule, cancellation)),
        ];
        var least = fullest.Concat(rules.All.Select(static rule => new PrefixCount(rule, default, 0)))
            .Where(static one => one.Rule.Action == KeyLimitAction.Refuse)
            .Select(static one => one.Rule.KeysMax - one.Keys).Append(long.MaxValue).Min();
        _least = new LeastRoom(rules, least, created);
        return fullest;
    }

    /// <summary>Whether <see cref="Decide"/> takes little time, whatever the store holds.</summary>
    public static bool IsBrief(InternalRequestKind kind, ReadOnlySpan<byte> message) =>
        kind != InternalRequestKind.Txn || LightEntries.IsLight(TxnRequestView.Parse(message), false);

    private static bool AreWithin(List<KeyGrowth> now, List<KeyGrowth> reserved) =>
        now.Count == reserved.Count && now.Zip(reserved).All(static pair => !pair.First.IsExcess
            && pair.First.Created == pair.Second.Created
            && pair.First.Before.Prefix.Span.SequenceEqual(pair.Second.Before.Prefix.Span));

    private static long CountPuts(RepeatedMessages operations)
    {
        var puts = 0L;
        foreach (var message in operations)
        {
            var operation = RequestOpView.Parse(message);
            puts += operation.Kind == RequestOpKind.Put ? 1
                : operation.Kind == RequestOpKind.Txn ? CountPuts(TxnRequestView.Parse(operation.Message))
                : 0;
        }

        return puts;
    }

    private static long CountPuts(TxnRequestView txn) => Math.Max(CountPuts(txn.Success), CountPuts(txn.Failure));

    // Usually even the fullest prefix could take all keys that are new since the survey, and all that are under way.
    private bool HasRoomAnywhere(InternalRequestKind kind, ReadOnlySpan<byte> message, out KeyReservation? reservation)
    {
        reservation = null;
        if (kind is not (InternalRequestKind.Put or InternalRequestKind.Txn)
            || _least is not { } least || least.Keys <= PlentyOfKeys || least.Rules != source.Rules)
        {
            return false;
        }

        var puts = kind == InternalRequestKind.Put ? 1 : CountPuts(TxnRequestView.Parse(message));
        var reserved = Accounts.Unsorted.Reserve(puts) + Accounts.Sorted.Reserved;
        if (reserved + store.CreatedKeys - least.CreatedKeys > least.Keys - PlentyOfKeys)
        {
            Accounts.Unsorted.Release(puts);
            return false;
        }

        reservation = new KeyReservation(Accounts, puts);
        return true;
    }

    private bool Fits(TxnRequestView txn, ref QuickCheck check) =>
        Fits(txn.Success, ref check) && Fits(txn.Failure, ref check);

    private bool Fits(RepeatedMessages operations, ref QuickCheck check)
    {
        foreach (var message in operations)
        {
            var operation = RequestOpView.Parse(message);
            if ((operation.Kind == RequestOpKind.Put && !Fits(PutRequestView.Parse(operation.Message), ref check))
                || (operation.Kind == RequestOpKind.Txn && !Fits(TxnRequestView.Parse(operation.Message), ref check)))
            {
                return false;
            }
        }

        return true;
    }

    private bool Fits(PutRequestView put, ref QuickCheck check)
    {
        if (put.IgnoreValue || put.IgnoreLease)
        {
            return true;
        }

        Span<(int Length, int Rank)> matches = stackalloc (int, int)[QuickMatchesMax];
        var count = check.Rules.Match(put.Key, matches);
        check.Steps += 1 + count;
        if (count > matches.Length || check.Steps > QuickLimitStepsMax)
        {
            return false;
        }

        foreach (var (length, rank) in matches[..count])
        {
            var rule = check.Rules[rank];
            if (rule.Action != KeyLimitAction.Refuse)
            {
                continue;
            }

            // Reserve first, and then count. A key that is applied in between counts twice, but none is missed.
            var (account, reserved) = Accounts.Reserve(rule, put.Key[..length], 1);
            reserved += Accounts.Unsorted.Reserved;
            var room = rule.KeysMax - reserved - account.KeysAtMost(store);
            room = room >= PlentyOfKeys ? room : rule.KeysMax - reserved - account.Count(store);
            if (room < PlentyOfKeys && store.IsLive(put.Key))
            {
                account.Release(1);
                continue;
            }

            (check.Reservation ??= new KeyReservation(Accounts)).Add(account, 1);
            if (room < 0)
            {
                return false;
            }
        }

        return true;
    }

    private sealed record LeastRoom(KeyLimitRules Rules, long Keys, long CreatedKeys);

    private record struct QuickCheck(KeyLimitRules Rules)
    {
        public KeyReservation? Reservation { get; set; }

        public int Steps { get; set; }
    }
}

/// <summary>The result of <see cref="KeyLimiter.Decide"/>. At most one of the properties is set.</summary>
public readonly record struct KeyLimitVerdict
{
    /// <summary>The request is refused, because this prefix would have too many keys.</summary>
    public KeyGrowth? Excess { get; init; }

    /// <summary>The request fits only if other proposals fail. Ask again later.</summary>
    public bool MustWait { get; init; }

    /// <summary>The request must be proposed with this.</summary>
    public KeyReservation? Reservation { get; init; }
}

using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>
/// The accounts of the prefixes that were written lately. Wildcards let clients make up prefixes, so idle accounts are
/// dropped when the table has grown. Thread safe.
/// </summary>
/// <remarks>
/// A put finds its account without the lock: in its rule, if that has no wildcards, or by a checksum, after which the
/// prefix is compared. An account is closed in one atomic step before it is dropped, and then takes no reservation.
/// </remarks>
internal sealed class PrefixAccounts
{
    private const int AccountBytes = 200;

    private readonly Lock _gate = new();
    private readonly Dictionary<byte[], PrefixAccount> _accounts = new(KeyComparer.Instance);

    // The last account for each checksum of a prefix. Most puts find theirs here, without the lock.
    private readonly PrefixAccount?[] _recent = new PrefixAccount?[4096];
    private long _bytes;
    private long _bytesAfterSweep;
    private long _doubts;

    /// <summary>The number of proposals so far whose result is unknown.</summary>
    public long Doubts => Volatile.Read(ref _doubts);

    /// <summary>The puts under way that have passed without a look at their keys. They count for each prefix.</summary>
    public PrefixAccount Unsorted { get; } = new([]);

    /// <summary>The sum of all other reservations.</summary>
    public PrefixAccount Sorted { get; } = new([]);

    internal long Bytes => _bytes;

    // About 16,000 prefixes.
    private static int IdleAccountBytesMax => Knob.Of(4 << 20, least: 1);

    /// <summary>Reserves keys under a prefix. Returns its account, and all keys that are reserved there.</summary>
    public (PrefixAccount Account, long Reserved) Reserve(KeyLimit rule, ReadOnlySpan<byte> prefix, long keys)
    {
        if (rule.Account is { } only && only.Reserve(keys) is > 0 and var reserved)
        {
            return (only, reserved);
        }

        var found = Reserve(prefix, keys);
        if (rule.Pattern.IsLiteral)
        {
            rule.Account = found.Account;
        }

        return found;
    }

    /// <inheritdoc cref="PrefixAccount.Settle"/>
    public void Settle(byte[] prefix, long doubtsBeforeRead)
    {
        Unsorted.Settle(doubtsBeforeRead);
        Sorted.Settle(doubtsBeforeRead);
        lock (_gate)
        {
            _accounts.GetValueOrDefault(prefix)?.Settle(doubtsBeforeRead);
        }
    }

    public long NextDoubt() => Interlocked.Increment(ref _doubts);

    private static long SizeOf(byte[] prefix) => AccountBytes + (2L * prefix.Length);

    private (PrefixAccount Account, long Reserved) Reserve(ReadOnlySpan<byte> prefix, long keys)
    {
        ref var recent = ref _recent[Crc32C.Update(0, prefix) % (uint)_recent.Length];
        if (Volatile.Read(ref recent) is { } known && prefix.SequenceEqual(known.Prefix)
            && known.Reserve(keys) is > 0 and var reserved)
        {
            return (known, reserved);
        }

        lock (_gate)
        {
            if (!_accounts.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(prefix, out var account))
            {
                Sweep();
                var copy = prefix.ToArray();
                _accounts.Add(copy, account = new PrefixAccount(copy));
                _bytes += SizeOf(copy);
            }

            Volatile.Write(ref recent, account);
            return (account, account.Reserve(keys));
        }
    }

    private void Sweep()
    {
        if (_bytes < (2 * _bytesAfterSweep) + IdleAccountBytesMax)
        {
            return;
        }

        foreach (var (prefix, account) in _accounts)
        {
            if (account.TryClose())
            {
                _accounts.Remove(prefix);
                _bytes -= SizeOf(prefix);
            }
        }

        Array.Clear(_recent);
        _bytesAfterSweep = _bytes;
    }
}

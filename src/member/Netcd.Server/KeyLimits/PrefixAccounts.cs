using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Server.KeyLimits;

/// <summary>
/// The accounts of the prefixes that were written lately. Wildcards let clients make up prefixes, so idle accounts are
/// dropped when the table has grown. Thread safe.
/// </summary>
internal sealed class PrefixAccounts
{
    private const int AccountBytes = 200;

    private readonly Lock _gate = new();
    private readonly Dictionary<byte[], PrefixAccount> _accounts = new(KeyComparer.Instance);
    private long _bytes;
    private long _bytesAfterSweep;
    private long _doubts;

    /// <summary>The number of proposals so far whose result is unknown.</summary>
    public long Doubts => Volatile.Read(ref _doubts);

    internal long Bytes => _bytes;

    // About 16,000 prefixes.
    private static int IdleAccountBytesMax => Knob.Of(4 << 20, least: 1);

    /// <summary>Reserves keys under a prefix. Returns its account, and all keys that are reserved there.</summary>
    public (PrefixAccount Account, long Reserved) Reserve(ReadOnlySpan<byte> prefix, long keys)
    {
        lock (_gate)
        {
            if (!_accounts.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(prefix, out var account))
            {
                Sweep();
                var copy = prefix.ToArray();
                _accounts.Add(copy, account = new PrefixAccount(copy));
                _bytes += SizeOf(copy);
            }

            return (account, account.Reserve(keys));
        }
    }

    /// <inheritdoc cref="PrefixAccount.Settle"/>
    public void Settle(byte[] prefix, long doubtsBeforeRead)
    {
        lock (_gate)
        {
            _accounts.GetValueOrDefault(prefix)?.Settle(doubtsBeforeRead);
        }
    }

    public long NextDoubt() => Interlocked.Increment(ref _doubts);

    private static long SizeOf(byte[] prefix) => AccountBytes + (2L * prefix.Length);

    private void Sweep()
    {
        if (_bytes < (2 * _bytesAfterSweep) + IdleAccountBytesMax)
        {
            return;
        }

        foreach (var (prefix, account) in _accounts)
        {
            if (account.IsIdle)
            {
                _accounts.Remove(prefix);
                _bytes -= SizeOf(prefix);
            }
        }

        _bytesAfterSweep = _bytes;
    }
}

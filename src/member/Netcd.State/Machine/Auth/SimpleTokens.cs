using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Netcd.Base;

namespace Netcd.State.Machine.Auth;

/// <summary>
/// The valid simple tokens. Every member issues the same ones when it applies the logins; none is on disk. Each use
/// extends a token's lifetime. Thread safe. Upstream: server/auth/simple_token.go.
/// </summary>
/// <remarks>
/// A token has 16 characters chosen by the member that proposed the login, a dot, and the index of the entry before the
/// login's. A member that has not applied that entry yet therefore knows that it must wait. The applier does not walk
/// the tokens, of which there can be very many: each login looks at a few random ones.
/// So an expired or revoked token may stay for a while. Every use checks the expiry, and a mark that the tokens of one
/// user share.
/// </remarks>
/// <param name="lifetime">--auth-token-ttl.</param>
/// <param name="time">The clock for expiry.</param>
/// <param name="tokensMax">How many are kept.</param>
public sealed class SimpleTokens(TimeSpan lifetime, TimeProvider time, int tokensMax = SimpleTokens.CountMax)
{
    // About 20 MiB. etcd has no limit, but because of bcrypt it cannot issue more than some tens of thousands in the
    // five minutes for which an unused token is valid.
    private const int CountMax = 256 * 1024;

    private const int SecretBytes = 16;

    // A login removes invalid tokens until it has met this many valid ones, so about a fifth of all are invalid.
    private const int ValidLooks = 4;
    private const int LooksMax = 256;
    private const int Candidates = 32;

    // By the number after the dot. Also the lock that guards all fields.
    private readonly Dictionary<ulong, SimpleToken> _tokens = [];
    private readonly List<ulong> _numbers = [];
    private readonly Dictionary<byte[], TokenOwner> _owners = new(TokenComparer.Instance);
    private readonly Prng _random = new(seed: 1);
    private int _losses;

    /// <summary>How often this member has dropped tokens that may be valid on the others.</summary>
    public int Losses => Volatile.Read(ref _losses);

    /// <summary>Number of tokens that are kept, including invalid ones.</summary>
    internal int Count => _numbers.Count;

    /// <summary>Returns the name of a token's user, and extends the token's lifetime.</summary>
    public bool TryUse(ReadOnlySpan<byte> token, [NotNullWhen(true)] out byte[]? user)
    {
        user = null;

        // The parser also accepts leading zeros and trailing NULs.
        var dot = token.LastIndexOf((byte)'.');
        if (dot < 0 || token[(dot + 1)..] is [(byte)'0', _, ..] or [.., 0]
            || !ulong.TryParse(token[(dot + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return false;
        }

        var (secret, now) = (SecretOf(token[..dot]), time.GetTimestamp());
        lock (_tokens)
        {
            // The time that the comparison takes must not reveal where the secrets differ.
            ref var found = ref CollectionsMarshal.GetValueRefOrNullRef(_tokens, number);
            if (Unsafe.IsNullRef(ref found) || (found.Secret ^ secret) != 0 || !found.IsValid(now))
            {
                return false;
            }

            found.Expiry = ExpiryFrom(now);
            user = found.Owner.Name;
            return true;
        }
    }

    /// <summary>
    /// Returns the index that a member must have applied before it can check a token; false if the token is invalid.
    /// </summary>
    public static bool TryGetIndex(ReadOnlySpan<byte> token, out LogIndex index)
    {
        var dot = token.IndexOf((byte)'.');
        var digits = token[(dot + 1)..];
        if (dot >= 0 && ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var value))
        {
            index = new LogIndex(value);
            return true;
        }

        index = default;
        return false;
    }

    /// <summary>Applier: issues the token for a login.</summary>
    /// <param name="user">The user's name.</param>
    /// <param name="prefix">The random characters; without them, no token is issued.</param>
    /// <param name="entry">The log entry of the login.</param>
    internal byte[] Assign(ReadOnlySpan<byte> user, ReadOnlySpan<byte> prefix, LogIndex entry)
    {
        var (number, now) = (entry.Value - 1, time.GetTimestamp());
        lock (_tokens)
        {
            Sweep(now);
            if (!prefix.IsEmpty)
            {
                Add(number, user, SecretOf(prefix), now);
            }
        }

        return [.. prefix, (byte)'.', .. Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture))];
    }

    /// <summary>Revokes the tokens of a user.</summary>
    internal void RemoveUser(ReadOnlySpan<byte> user)
    {
        lock (_tokens)
        {
            if (_owners.GetAlternateLookup<ReadOnlySpan<byte>>().Remove(user, out _, out var owner))
            {
                owner.IsRevoked = true;
            }
        }
    }

    /// <summary>Drops all tokens, because it is unknown which of them were revoked.</summary>
    public void Lose()
    {
        Interlocked.Increment(ref _losses);
        Clear();
    }

    public void Clear()
    {
        lock (_tokens)
        {
            _tokens.Clear();
            _numbers.Clear();
            _owners.Clear();
        }
    }

    // The log allows any length.
    private static UInt128 SecretOf(ReadOnlySpan<byte> prefix) =>
        MemoryMarshal.Read<UInt128>(prefix.Length == SecretBytes ? prefix : SHA256.HashData(prefix));

    private long ExpiryFrom(long now) => now + (long)(lifetime.TotalSeconds * time.TimestampFrequency);

    private void Add(ulong number, ReadOnlySpan<byte> user, UInt128 secret, long now)
    {
        if (_numbers.Count >= tokensMax)
        {
            RemoveAt(LeastNeeded(now));
        }

        if (!_owners.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(user, out var owner))
        {
            owner = new TokenOwner(user.ToArray());
            _owners.Add(owner.Name, owner);
        }

        if (_tokens.TryAdd(number, new SimpleToken(secret, owner, ExpiryFrom(now))))
        {
            _numbers.Add(number);
            owner.Tokens++;
        }
    }

    private void Sweep(long now)
    {
        for (int looks = 0, valid = 0; looks < LooksMax && valid < ValidLooks && _numbers.Count > 0; looks++)
        {
            var at = _random.Next(_numbers.Count);
            if (_tokens[_numbers[at]].IsValid(now))
            {
                valid++;
            }
            else
            {
                RemoveAt(at);
            }
        }
    }

    // The user with the most tokens loses a long unused one, so that one client's logins do not end the others' tokens.
    private int LeastNeeded(long now)
    {
        var (least, leastNeed) = (0, (true, int.MaxValue, 0L));
        for (var candidate = 0; candidate < Candidates; candidate++)
        {
            var at = _random.Next(_numbers.Count);
            var token = _tokens[_numbers[at]];
            var need = (token.IsValid(now), -token.Owner.Tokens, token.Expiry);
            if (need.CompareTo(leastNeed) < 0)
            {
                (least, leastNeed) = (at, need);
            }
        }

        return least;
    }

    private void RemoveAt(int at)
    {
        _tokens.Remove(_numbers[at], out var token);
        _numbers[at] = _numbers[^1];
        _numbers.RemoveAt(_numbers.Count - 1);
        if (--token.Owner.Tokens == 0 && !token.Owner.IsRevoked)
        {
            _owners.Remove(token.Owner.Name);
        }
    }
}

/// <summary>An issued token. It is no object, because a collection of very many would stop the member.</summary>
/// <param name="Secret">The characters before the dot.</param>
/// <param name="Owner">The user.</param>
/// <param name="Expiry">A timestamp.</param>
internal record struct SimpleToken(UInt128 Secret, TokenOwner Owner, long Expiry)
{
    public readonly bool IsValid(long now) => now <= Expiry && !Owner.IsRevoked;
}

/// <summary>What the simple tokens of one user share, until the user is deleted or gets a new password.</summary>
internal sealed class TokenOwner(byte[] name)
{
    public byte[] Name { get; } = name;

    /// <summary>Number of tokens that are kept, including expired ones.</summary>
    public int Tokens { get; set; }

    public bool IsRevoked { get; set; }
}

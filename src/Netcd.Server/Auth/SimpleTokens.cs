using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using Netcd.Base;
using Netcd.Store.Auth;

namespace Netcd.Server.Auth;

/// <summary>
/// The valid simple tokens. Every member issues the same ones when it applies the logins; none is on disk. Each use
/// extends a token's lifetime. Upstream: server/auth/simple_token.go.
/// </summary>
/// <remarks>
/// A token has 16 characters chosen by the member that proposed the login, a dot, and the index of the entry before the
/// login's. A member that has not applied that entry yet therefore knows that it must wait.
/// </remarks>
/// <param name="lifetime">--auth-token-ttl.</param>
/// <param name="time">The clock for expiry.</param>
public sealed class SimpleTokens(TimeSpan lifetime, TimeProvider time)
{
    private readonly ConcurrentDictionary<byte[], SimpleToken> _tokens = new(TokenComparer.Instance);
    private long _nextSweep;

    /// <summary>Returns the name of a token's user, and extends the token's lifetime.</summary>
    public bool TryUse(ReadOnlySpan<byte> token, [NotNullWhen(true)] out byte[]? user)
    {
        var now = time.GetTimestamp();
        if (_tokens.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(token, out var found) && now <= found.Expiry)
        {
            // Do not update the expiry at every use, because a fraction of a second does not matter.
            var expiry = ExpiryFrom(now);
            if (expiry - found.Expiry > time.TimestampFrequency / 4)
            {
                found.Expiry = expiry;
            }

            user = found.User;
            return true;
        }

        user = null;
        return false;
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
        var number = Encoding.ASCII.GetBytes((entry.Value - 1).ToString(CultureInfo.InvariantCulture));
        byte[] token = [.. prefix, (byte)'.', .. number];
        var now = time.GetTimestamp();
        Sweep(now);
        if (!prefix.IsEmpty)
        {
            _tokens[token] = new SimpleToken(user.ToArray(), ExpiryFrom(now));
        }

        return token;
    }

    /// <summary>Revokes the tokens of a user.</summary>
    internal void RemoveUser(ReadOnlySpan<byte> user)
    {
        foreach (var (token, given) in _tokens)
        {
            if (user.SequenceEqual(given.User))
            {
                _tokens.TryRemove(token, out _);
            }
        }
    }

    /// <summary>Revokes the tokens of users who were deleted or have a new password.</summary>
    internal void RemoveUnlessKept(AuthState before, AuthState now)
    {
        foreach (var (token, given) in _tokens)
        {
            if (before.FindUser(given.User) is not { } old || now.FindUser(given.User) is not { } user
                || !old.Password.AsSpan().SequenceEqual(user.Password))
            {
                _tokens.TryRemove(token, out _);
            }
        }
    }

    internal void Clear() => _tokens.Clear();

    private long ExpiryFrom(long now) => now + (long)(lifetime.TotalSeconds * time.TimestampFrequency);

    // Runs at most once a second. If there are too many tokens, those that would expire first are removed.
    private void Sweep(long now)
    {
        if (_tokens.Count >= MemberLimits.SimpleTokensMax)
        {
            var expiries = _tokens.Values.Select(static token => token.Expiry).ToArray();
            Array.Sort(expiries);
            Remove(expiries[expiries.Length / 4]);
        }
        else if (now >= _nextSweep)
        {
            _nextSweep = now + time.TimestampFrequency;
            Remove(now);
        }
    }

    private void Remove(long until)
    {
        foreach (var (token, given) in _tokens)
        {
            if (given.Expiry <= until)
            {
                _tokens.TryRemove(token, out _);
            }
        }
    }
}

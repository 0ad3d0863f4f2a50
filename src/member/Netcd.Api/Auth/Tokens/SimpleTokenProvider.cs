using System.Security.Cryptography;
using Netcd.Api.Access;
using Netcd.Base.TestBuilds;
using Netcd.Server;
using Netcd.State.Machine.Auth;

namespace Netcd.Api.Auth.Tokens;

/// <summary>Tokens that every member keeps in memory: 16 random letters, a dot, and a log index.</summary>
internal sealed class SimpleTokenProvider(IMember member) : ITokenProvider
{
    private const string Letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private const int PrefixLetters = 16;

    public bool IssuesAtOnce => true;

    public bool TryIdentify(ReadOnlySpan<byte> token, out CallerIdentity caller)
    {
        var isKnown = member.Tokens.TryUse(token, out var user);
        caller = new CallerIdentity(user, null);
        return isKnown;
    }

    // The index is that of the entry before the login's. A member that has applied exactly this entry will know the
    // token in a moment. etcd rejects the token until then.
    public bool MustWait(ReadOnlySpan<byte> token) =>
        SimpleTokens.TryGetIndex(token, out var index)
        && index >= member.AppliedIndex
        && !member.Tokens.TryUse(token, out _);

    public byte[] NewPrefix()
    {
        var prefix = new byte[PrefixLetters];
        for (var i = 0; i < prefix.Length; i++)
        {
            var letter = SeededSecrets.Source?.Next(Letters.Length) ?? RandomNumberGenerator.GetInt32(Letters.Length);
            prefix[i] = (byte)Letters[letter];
        }

        return prefix;
    }

    public byte[]? Issue(byte[] user, ulong revision, byte[] applied) => applied;
}

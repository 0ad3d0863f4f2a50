using Netcd.Api.Auth.Tokens;
using Netcd.Server;

namespace Netcd.Api;

/// <summary>The parsed value of <c>--auth-token</c>. Keys have been read, and errors have been reported.</summary>
public sealed class AuthTokenSettings
{
    public static readonly AuthTokenSettings Simple = new("simple", static _ => null);

    private readonly Func<IMember, TimeProvider, ITokenProvider> _make;

    /// <param name="specification">The value of the flag.</param>
    /// <param name="parseDuration">Parses a duration in Go's format; returns null if it is invalid.</param>
    /// <param name="warn">Receives problems that do not prevent the flag from working.</param>
    /// <exception cref="TokenException">The value is invalid, or a key cannot be read.</exception>
    public AuthTokenSettings(
        string specification, Func<string, TimeSpan?> parseDuration, Action<string>? warn = null) =>
        _make = TokenProviders.Of(specification, parseDuration, warn);

    internal ITokenProvider Make(IMember member, TimeProvider time) => _make(member, time);
}

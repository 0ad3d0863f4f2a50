using Netcd.Server;

namespace Netcd.Api.Auth.Tokens;

/// <summary>
/// Creates the token provider for <c>--auth-token</c>. Upstream: NewTokenProvider and decomposeOpts in
/// server/auth/store.go.
/// </summary>
internal static class TokenProviders
{
    /// <param name="specification">The value of the flag.</param>
    /// <param name="parseDuration">Parses a duration in Go's format.</param>
    /// <param name="warn">Receives problems that do not prevent the flag from working.</param>
    /// <exception cref="TokenException">etcd does not accept the value either.</exception>
    public static Func<IMember, TimeProvider, ITokenProvider> Of(
        string specification, Func<string, TimeSpan?> parseDuration, Action<string>? warn = null)
    {
        var parts = specification.Split(',');
        var settings = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var part in parts[1..])
        {
            if (part.Split('=') is not [var name, var value] || !settings.TryAdd(name, value))
            {
                throw new TokenException("auth: invalid auth options");
            }
        }

        switch (parts[0])
        {
            case "simple":
                return static (member, _) => new SimpleTokenProvider(member);
            case "":
                return static (_, _) => new NoTokenProvider();
            case "jwt":
                var options = JwtOptions.Of(settings, parseDuration, warn);
                return (_, time) => new JwtProvider(options, time);
            default:
                throw new TokenException("auth: invalid auth options");
        }
    }
}

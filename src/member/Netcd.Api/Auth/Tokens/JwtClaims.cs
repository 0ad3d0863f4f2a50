using System.Text;
using System.Text.Json;

namespace Netcd.Api.Auth.Tokens;

/// <summary>
/// The contents of a token. Times are in seconds since 1970, and null if the token does not contain them.
/// </summary>
/// <param name="User">Claim <c>username</c>.</param>
/// <param name="Revision">Claim <c>revision</c>.</param>
/// <param name="Expiry">Claim <c>exp</c>.</param>
/// <param name="IssuedAt">Claim <c>iat</c>.</param>
/// <param name="NotBefore">Claim <c>nbf</c>.</param>
internal sealed record JwtClaims(byte[] User, ulong Revision, double? Expiry, double? IssuedAt, double? NotBefore)
{
    /// <summary>Parses the claims. Returns null if a required claim is missing or has the wrong type.</summary>
    /// <exception cref="JsonException">The text is not valid JSON.</exception>
    public static JwtClaims? Parse(ReadOnlyMemory<byte> json)
    {
        using var document = JsonDocument.Parse(json);
        var claims = document.RootElement;
        if (claims.ValueKind != JsonValueKind.Object
            || !TryGetTime(claims, "exp", out var expiry)
            || !TryGetTime(claims, "iat", out var issuedAt)
            || !TryGetTime(claims, "nbf", out var notBefore)
            || !claims.TryGetProperty("username", out var user) || user.ValueKind != JsonValueKind.String
            || !claims.TryGetProperty("revision", out var revision) || revision.ValueKind != JsonValueKind.Number)
        {
            return null;
        }

        var number = revision.GetDouble();
        var name = Encoding.UTF8.GetBytes(user.GetString() ?? "");
        return new JwtClaims(name, number < 0 ? ulong.MaxValue : (ulong)number, expiry, issuedAt, notBefore);
    }

    public bool IsInForce(DateTimeOffset now)
    {
        var seconds = (now - DateTimeOffset.UnixEpoch).TotalSeconds;
        return !(seconds >= Expiry) && !(seconds < IssuedAt) && !(seconds < NotBefore);
    }

    // Zero counts as missing.
    private static bool TryGetTime(JsonElement claims, string name, out double? seconds)
    {
        seconds = null;
        if (!claims.TryGetProperty(name, out var value))
        {
            return true;
        }

        if (value.ValueKind != JsonValueKind.Number)
        {
            return false;
        }

        seconds = value.GetDouble() is var number && number == 0 ? null : Math.Floor(number);
        return true;
    }
}

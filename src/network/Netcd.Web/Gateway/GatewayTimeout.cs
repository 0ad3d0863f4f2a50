using System.Globalization;

namespace Netcd.Web.Gateway;

/// <summary>
/// Parses the <c>Grpc-Timeout</c> header like grpc-gateway, which is less strict than a gRPC server: it accepts signs
/// and any length (timeoutDecode in runtime/context.go).
/// </summary>
internal static class GatewayTimeout
{
    // A longer time is no limit in practice, and timers do not accept it.
    private static readonly TimeSpan Longest = TimeSpan.FromDays(40);

    /// <summary>Parses the header. Null means no limit. Zero or less means that the time is already over.</summary>
    public static bool TryParse(string text, out TimeSpan? timeout)
    {
        timeout = null;
        if (text.Length == 0)
        {
            return true;
        }

        long? nanoseconds = text[^1] switch
        {
            'H' => 3_600_000_000_000,
            'M' => 60_000_000_000,
            'S' => 1_000_000_000,
            'm' => 1_000_000,
            'u' => 1000,
            'n' => 1,
            _ => null,
        };
        if (nanoseconds is not { } unit
            || !long.TryParse(
                text.AsSpan(0, text.Length - 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture,
                out var count))
        {
            return false;
        }

        // As in Go, a time that is too long overflows, and may then be over before the call begins.
        var total = TimeSpan.FromTicks(unchecked(count * unit) / TimeSpan.NanosecondsPerTick);
        timeout = count == 0 || total > Longest ? null : total;
        return true;
    }
}

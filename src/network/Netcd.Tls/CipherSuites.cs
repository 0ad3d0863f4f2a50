using System.Collections.Frozen;
using System.Net.Security;
using Netcd.Base.GoSyntax;

namespace Netcd.Tls;

/// <summary>Cipher suites by their names in Go's crypto/tls, as used in <c>--cipher-suites</c>.</summary>
public static class CipherSuites
{
    // Suites of TLS 1.3. They cannot be turned off in Go, so they are offered in addition to the configured ones.
    private static readonly TlsCipherSuite[] Tls13 =
    [
        TlsCipherSuite.TLS_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_AES_256_GCM_SHA384,
        TlsCipherSuite.TLS_CHACHA20_POLY1305_SHA256,
    ];

    // Go's default suites for TLS 1.2: those of crypto/tls without RSA key exchange and 3DES.
    private static readonly TlsCipherSuite[] Defaults =
    [
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA,
    ];

    // Go's other suites, in the order in which it prefers them after the default ones.
    private static readonly TlsCipherSuite[] Others =
    [
        TlsCipherSuite.TLS_RSA_WITH_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_RSA_WITH_AES_256_GCM_SHA384,
        TlsCipherSuite.TLS_RSA_WITH_AES_128_CBC_SHA,
        TlsCipherSuite.TLS_RSA_WITH_AES_256_CBC_SHA,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA,
        TlsCipherSuite.TLS_RSA_WITH_3DES_EDE_CBC_SHA,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256,
        TlsCipherSuite.TLS_RSA_WITH_AES_128_CBC_SHA256,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_RC4_128_SHA,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_RC4_128_SHA,
        TlsCipherSuite.TLS_RSA_WITH_RC4_128_SHA,
    ];

    internal static IReadOnlyList<string> Names => ByName.Keys;

    // Most starts name no suite, and need not pay for the table.
    private static FrozenDictionary<string, TlsCipherSuite> ByName => field ??= Table();

    /// <summary>Finds a suite by its name in Go. The older names without _SHA256 are accepted too.</summary>
    public static bool TryParse(string name, out TlsCipherSuite suite) => ByName.TryGetValue(name, out suite);

    /// <summary>Returns etcd's error for an unknown name; null if all names are known.</summary>
    public static string? Validate(IReadOnlyList<string> names)
    {
        foreach (var name in names)
        {
            if (!TryParse(name, out _))
            {
                return $"unexpected TLS cipher suite {GoText.Quote(name)}";
            }
        }

        return null;
    }

    /// <summary>
    /// Returns the configured suites or the default ones, and those of TLS 1.3. As in Go, the order of the names
    /// does not count: the better suite is always preferred.
    /// </summary>
    /// <exception cref="TlsConfigurationException">A name is unknown.</exception>
    internal static TlsCipherSuite[] Offered(IReadOnlyList<string> names)
    {
        if (Validate(names) is { } error)
        {
            throw new TlsConfigurationException(error);
        }

        return names.Count == 0
            ? [.. Defaults, .. Tls13]
            : [.. Defaults.Concat(Others).Intersect(names.Select(name => ByName[name])), .. Tls13];
    }

    private static FrozenDictionary<string, TlsCipherSuite> Table()
    {
        var table = Defaults.Concat(Others).Concat(Tls13)
            .ToDictionary(suite => suite.ToString(), StringComparer.Ordinal);
        table["TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305"] = TlsCipherSuite.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256;
        table["TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305"] = TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256;
        return table.ToFrozenDictionary(StringComparer.Ordinal);
    }
}

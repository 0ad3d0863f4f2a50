using Netcd.Tls.Certificates;

namespace Netcd.Tls.Trust;

/// <summary>etcd's restriction to certain names, such as <c>--peer-cert-allowed-cn</c>.</summary>
internal static class AllowList
{
    /// <summary>Returns etcd's error if the options do not allow a certificate; null if they do.</summary>
    /// <param name="options">The allowed names. If there are none, all are allowed.</param>
    /// <param name="verified">The other side's certificate; null if it was not verified.</param>
    public static string? Refuse(TlsOptions options, Certificate? verified) =>
        options is { AllowedCommonNames.Count: 0, AllowedHostnames.Count: 0 }
        || (verified is not null && (options.AllowedCommonNames.Contains(verified.CommonName, StringComparer.Ordinal)
            || options.AllowedHostnames.Any(name => HostNames.Refuse(verified, name) is null)))
            ? null
            : "client certificate authentication failed";
}

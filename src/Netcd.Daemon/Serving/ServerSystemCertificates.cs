using Netcd.Native.Processes;

namespace Netcd.Daemon.Serving;

/// <summary>
/// Avoids loading the system's trusted certificates if the flags name a CA file for every TLS connection of the member.
/// </summary>
internal static class ServerSystemCertificates
{
    public static void HideIfUnused(DaemonOptions options)
    {
        if (!AreUsed(options))
        {
            LibraryEnvironment.HideSystemCertificates();
        }
    }

    /// <summary>Whether there may be a connection without a CA file of its own.</summary>
    public static bool AreUsed(DaemonOptions options) =>
        options.Discovery.Url.Length > 0
        || options.Discovery.EndpointsText.Length > 0
        || options.Discovery.SrvDomain.Length > 0
        || options.ClientTls is { CertFile.Length: > 0, TrustedCAFile.Length: 0 }
        || options.PeerTls is { CertFile.Length: > 0, TrustedCAFile.Length: 0 };
}

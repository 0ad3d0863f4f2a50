namespace Netcd.Daemon.Serving;

/// <summary>
/// Warns about settings that etcd advises against, or that have no effect. Texts and limits are etcd's.
/// </summary>
internal static class StartWarnings
{
    private const int RecommendedRequestBytes = 10 * 1024 * 1024;
    private const long QuotaBytesMax = 8L * 1024 * 1024 * 1024;

    public static void Write(DaemonOptions options, ILogger logger)
    {
        if (options.MaxRequestBytes > RecommendedRequestBytes)
        {
            DaemonLog.RequestLimitHigh(
                logger, options.MaxRequestBytes, Size(options.MaxRequestBytes), RecommendedRequestBytes,
                Size(RecommendedRequestBytes));
        }

        if (options.QuotaBytes > QuotaBytesMax)
        {
            DaemonLog.QuotaHigh(
                logger, options.QuotaBytes, Size(options.QuotaBytes), QuotaBytesMax, Size(QuotaBytesMax));
        }

        var tls = options.PeerTls;
        foreach (var url in options.ListenPeerUrls.Where(static url => !url.IsTls))
        {
            if (tls.CertFile.Length > 0 && tls.KeyFile.Length > 0)
            {
                DaemonLog.PeerCertificateIgnored(logger, url.Text);
            }

            if (tls.ClientCertAuth)
            {
                DaemonLog.PeerCertAuthIgnored(logger, url.Text);
            }
        }
    }

    private static string Size(long bytes) => HumanBytes.Format((ulong)bytes);
}

using System.Globalization;
using Netcd.Tls;

namespace Netcd.Daemon.Serving;

/// <summary>Checks before anything is opened. Each throws a <see cref="StartException"/> if it fails.</summary>
internal static class StartChecks
{
    public static void OpenFilesLeft(int limit)
    {
        if (limit <= DaemonMember.OwnFiles)
        {
            throw new StartException(
                $"file descriptor limit of etcd process is too low; please set higher: it is {limit}, but a member "
                + $"needs {DaemonMember.OwnFiles}, plus one for each client "
                + "(ulimit -n, LimitNOFILE in a systemd unit)");
        }
    }

    public static void Schemes(DaemonOptions options)
    {
        var hasClientCertificate = options.ClientTls.CertFile.Length > 0 || options.ClientAutoTls;

        // If only one of the two is set, this is reported when they are read.
        var hasPeerCertificate = options.PeerTls is not { CertFile.Length: 0, KeyFile.Length: 0 }
            || options.PeerAutoTls;
        foreach (var url in options.ListenPeerUrls)
        {
            if (url.IsTls && !hasPeerCertificate)
            {
                throw new StartException(
                    $"cannot listen on TLS for {url.Address}: KeyFile and CertFile are not presented");
            }
        }

        foreach (var url in options.ListenClientUrls.Concat(options.ListenClientHttpUrls))
        {
            if (url.IsTls && !hasClientCertificate)
            {
                throw new StartException(
                    $"TLS key/cert (--cert-file, --key-file) must be provided for client url {url} with HTTPS scheme");
            }
        }

        if (options.ListenMetricsUrls.Any(url => url.IsTls) && !hasClientCertificate)
        {
            throw new StartException(
                "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url");
        }

        if (CipherSuites.Validate(options.ClientTls.CipherSuites) is { } unknown)
        {
            throw new StartException(unknown);
        }

        if (options.ListenClientHttpUrls.FirstOrDefault(
            url => options.ListenClientUrls.Any(other => other.Address == url.Address)) is { } both)
        {
            throw new StartException(
                $"cannot bind both --listen-client-urls and --listen-client-http-urls on the same url {both}");
        }
    }

    // An integer is a number of hours or revisions, whatever the mode. Anything else is a duration.
    public static void Retention(DaemonOptions options)
    {
        var text = options.AutoCompactionRetention;
        var isNumber = long.TryParse(
            text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) && number >= 0;
        if (text.Length > 0 && !isNumber && !GoDuration.TryParse(text, out _))
        {
            throw new StartException($"error parsing CompactionRetention: {GoDuration.Error(text)}");
        }

        // etcd crashes when the first compaction is due.
        if (text.StartsWith('-') && GoDuration.TryParse(text, out var duration) && duration < TimeSpan.Zero)
        {
            throw new StartException($"--auto-compaction-retention must not be negative (set to {text})");
        }
    }
}

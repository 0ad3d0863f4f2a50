using Microsoft.Extensions.Logging;

namespace Netcd.Tls.Files;

/// <summary>
/// Warns once a day about each certificate and CA that expires soon or has expired. It looks at the files every
/// minute, because a member whose connections stay open has no handshake that would. Thread safe.
/// </summary>
public sealed class ExpiryWatch : IDisposable
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromDays(1);

    // Warnings begin this long before the end. For short lifetimes they begin with the last fifth, because tools such
    // as cert-manager renew a certificate when a third is left. The chart's alert has the same limits.
    private static readonly TimeSpan NoticeMax = TimeSpan.FromDays(30);
    private const int LifetimesPerNotice = 5;

    private readonly TlsFiles[] _files;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ITimer? _timer;

    // When each certificate was last warned about. Only one look runs at a time.
    private Dictionary<(string File, string Subject, string Serial), DateTimeOffset> _warned = [];

    /// <param name="files">The files of all servers and clients of the process; null for one without TLS.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Gets the warnings.</param>
    public ExpiryWatch(IEnumerable<TlsFiles?> files, TimeProvider time, ILogger logger)
    {
        (_files, _time, _logger) = ([.. files.OfType<TlsFiles>()], time, logger);
        if (_files.Length > 0)
        {
            Warn();
            _timer = time.CreateTimer(_ => Look(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _timer.Change(LookInterval, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>
    /// Returns each certificate of each file once. A CA is left out if the same file has a later one with its subject,
    /// key and issuer, because nothing fails when it expires.
    /// </summary>
    public IEnumerable<CertificateInUse> Certificates() => _files.SelectMany(static files => files.InUse())
        .GroupBy(static used => (used.File, used.IsAuthority, used.Certificate.Identity, used.Certificate.Issuer.Key))
        .Select(static same => same.OrderBy(static used => used.Certificate.NotAfter).Last())
        .DistinctBy(IdentityOf);

    public void Dispose() => _timer?.Dispose();

    private static (string File, string Subject, string Serial) IdentityOf(CertificateInUse used) =>
        (used.File, used.Certificate.SubjectText, used.Certificate.SerialText);

    // The next look is timed after this one, so a disk that hangs holds only one thread.
    private void Look()
    {
        Array.ForEach(_files, static files => files.Current());
        Warn();
        _timer?.Change(LookInterval, Timeout.InfiniteTimeSpan);
    }

    private void Warn()
    {
        var now = _time.GetUtcNow();
        var warned = new Dictionary<(string File, string Subject, string Serial), DateTimeOffset>();
        foreach (var used in Certificates())
        {
            var left = used.Certificate.NotAfter - now;
            var lifetime = used.Certificate.NotAfter - used.Certificate.NotBefore;
            if (left >= NoticeMax || left >= lifetime / LifetimesPerNotice)
            {
                continue;
            }

            var identity = IdentityOf(used);
            if (!_warned.TryGetValue(identity, out var last) || (now - last).Duration() >= WarningInterval)
            {
                TlsLog.Expires(_logger, used, hasExpired: left < TimeSpan.Zero);
                last = now;
            }

            warned[identity] = last;
        }

        _warned = warned;
    }
}

using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Grpc.Tls;

namespace Netcd.Client.Endpoints;

/// <summary>Creates TLS options from the files that <see cref="EtcdTlsOptions"/> names. Not thread safe.</summary>
internal sealed class ClientTlsFiles
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private readonly EtcdTlsOptions _options;
    private readonly TimeProvider _time;
    private readonly X509Certificate2Collection? _authorities;
    private readonly WatchedFile? _certificateFile;
    private readonly WatchedFile? _keyFile;
    private SslStreamCertificateContext? _certificate;
    private long _lookedAt;
    private bool _isStale;

    /// <summary>Reads the files, so that a missing or invalid file is reported at once.</summary>
    public ClientTlsFiles(EtcdTlsOptions options, TimeProvider time)
    {
        _options = options;
        _time = time;
        _lookedAt = time.GetTimestamp();
        if (options.CaFile is { Length: > 0 } ca)
        {
            _authorities = ClientTls.ReadAuthorities(ca);
        }

        if (options.CertificateFile is { Length: > 0 } != options.KeyFile is { Length: > 0 })
        {
            throw new ArgumentException(
                $"KeyFile and CertFile must both be present[key: {options.KeyFile}, cert: {options.CertificateFile}]",
                nameof(options));
        }

        if (options is { CertificateFile: { Length: > 0 } certificate, KeyFile: { } key })
        {
            _certificateFile = new WatchedFile(certificate, time);
            _keyFile = new WatchedFile(key, time);
            _certificateFile.Refresh();
            _keyFile.Refresh();
            _certificate = ClientTls.ReadCertificate(_certificateFile.Pem, _keyFile.Pem);
        }
    }

    /// <summary>
    /// Reads the certificate again if its files have changed. Returns true if there is a new one; options from earlier
    /// calls of <see cref="For"/> still contain the old certificate.
    /// </summary>
    public bool Renew()
    {
        if (_certificateFile is null || _keyFile is null || _time.GetElapsedTime(_lookedAt) < LookInterval)
        {
            return false;
        }

        _lookedAt = _time.GetTimestamp();
        try
        {
            // Remember the change until the certificate has been read, even if the other file is missing at the moment.
            _isStale |= _certificateFile.Refresh();
            _isStale |= _keyFile.Refresh();
            if (!_isStale)
            {
                return false;
            }

            _certificate = ClientTls.ReadCertificate(_certificateFile.Pem, _keyFile.Pem);
            _isStale = false;
            return true;
        }
        catch (Exception problem) when (problem is IOException or CryptographicException or UnauthorizedAccessException)
        {
            // The files are still being written. Use the old certificate until they are complete.
            return false;
        }
    }

    public SslClientAuthenticationOptions For(string serverName)
    {
        var tls = new SslClientAuthenticationOptions
        {
            TargetHost = _options.ServerName is { Length: > 0 } name ? name : serverName,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            ClientCertificateContext = _certificate,
        };
        if (_options.InsecureSkipVerify)
        {
            tls.TrustAnybody();
        }
        else
        {
            tls.Trust(_authorities);
        }

        return tls;
    }
}

using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Netcd.Tls.Certificates;
using Netcd.Tls.Dialing;
using Netcd.Tls.Serving;
using Netcd.Tls.Trust;

namespace Netcd.Tls.Files;

/// <summary>
/// The pair, the CAs and the revocation list of a server or a client, as their files are now. While the pair or
/// the CA file is missing or unusable, its previous contents stay in use, and the others still follow their files.
/// Thread safe.
/// </summary>
public sealed class TlsFiles
{
    private readonly TlsOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    // Guards everything below. Held while small files are read, but never on a thread that polls sockets.
    private readonly Lock _gate = new();
    private readonly Reloaded<CertifiedKey>? _pair;
    private readonly Reloaded<CertificatePool>? _authorities;
    private readonly Reloaded<RevocationList>? _revoked;
    private readonly Dictionary<string, string?> _complaints = new(StringComparer.Ordinal);
    private TlsMaterial _material;
    private string? _fault;

    /// <exception cref="IOException">The certificate, key or CA file cannot be read.</exception>
    /// <exception cref="CryptographicException">One of them cannot be used.</exception>
    internal TlsFiles(TlsOptions options, TimeProvider time, ILogger logger)
    {
        (_options, _time, _logger) = (options, time, logger);
        _pair = options.CertFile.Length > 0 ? new(LoadPair, options.CertFile, options.KeyFile) : null;
        _authorities = options.TrustedCAFile.Length > 0
            ? new(static files => CertificateFile.ReadAuthorities(files[0].Loaded), options.TrustedCAFile)
            : null;
        _revoked = options is TlsServerOptions { CrlFile: { Length: > 0 } crl }
            ? new(static files => files[0].Loaded.Parse(RevocationList.Parse), crl)
            : null;
        if ((_pair?.Refresh() ?? _authorities?.Refresh()) is { } problem)
        {
            throw problem;
        }

        _material = MaterialOf(_pair?.Value, _authorities?.Value);
        TellFault();
    }

    private bool UsesOpenSsl => _options is not TlsClientOptions { UsesOpenSsl: false };

    /// <summary>Returns the certificates as of the last look at the files. It does not wait for the disk.</summary>
    internal IEnumerable<CertificateInUse> InUse()
    {
        var material = Volatile.Read(ref _material);
        var own = VerifiedPair(material)?.Chain.Select(CertificateFile.TryParse).OfType<Certificate>() ?? [];
        return own.Select((one, index) => new CertificateInUse(_options.CertFile, IsAuthority: index > 0, one)).Concat(
            material.Authorities?.All.Select(one => new CertificateInUse(_options.TrustedCAFile, true, one)) ?? []);
    }

    /// <summary>Returns the certificates for a new handshake.</summary>
    internal TlsMaterial Current()
    {
        lock (_gate)
        {
            Complain("failed to create peer certificate", _pair?.Refresh());
            Complain("failed to read the CA file", _authorities?.Refresh());
            var (before, pair, authorities) = (_material, _pair?.Value, _authorities?.Value);
            try
            {
                if (before.Pair != pair || before.Authorities != authorities)
                {
                    Volatile.Write(ref _material, MaterialOf(pair, authorities));
                    TellChanges(before.Authorities, authorities);
                }
            }
            catch (CryptographicException problem)
            {
                Complain("failed to use the new certificates", problem);
            }

            TellFault();
            return _material;
        }
    }

    /// <summary>Returns why the current revocation list excludes a client; null if it does not.</summary>
    /// <remarks>As in etcd, a list that is missing or invalid excludes everybody: it may name anybody.</remarks>
    internal string? Revoked(IEnumerable<Certificate> sent)
    {
        if (_revoked is null)
        {
            return null;
        }

        lock (_gate)
        {
            var problem = _revoked.Refresh();
            Complain("failed to read certificate revocation list", problem);
            return problem?.Message ?? _revoked.Value!.Refuse(sent); // Not null: there is no problem.
        }
    }

    private CertifiedKey? VerifiedPair(TlsMaterial material) => _options.IsUnverified ? null : material.Pair;

    private CertifiedKey LoadPair(PolledFile[] files)
    {
        var pair = new CertifiedKey(files[0].Loaded, files[1].Loaded);
        var isUntried = _pair?.Value is null && _options is TlsClientOptions { TriesFirstPair: false };
        if (!isUntried && UsesOpenSsl)
        {
            TrialHandshake.Run(pair, _options);
        }

        return pair;
    }

    private TlsMaterial MaterialOf(CertifiedKey? pair, CertificatePool? authorities) =>
        new(pair, authorities, UsesOpenSsl ? TlsMaterial.ContextOf(_options, pair, authorities) : null);

    // Logs added and removed CAs. Certificates of a removed CA are rejected from now on, which would otherwise look
    // like a problem of the clients.
    private void TellChanges(CertificatePool? before, CertificatePool? after)
    {
        if (before is null || after is null)
        {
            return;
        }

        foreach (var gone in before.All.Where(authority => !after.Contains(authority)))
        {
            TlsLog.TrustEnded(_logger, _options.TrustedCAFile, gone);
        }

        foreach (var added in after.All.Where(authority => !before.Contains(authority)))
        {
            TlsLog.TrustBegan(_logger, _options.TrustedCAFile, added);
        }
    }

    // Logs a problem with our own certificate, because the other side only closes the connection when it rejects it. A
    // certificate may also expire while the process is running.
    private void TellFault()
    {
        var fault = VerifiedPair(_material) is { } pair ? CertificateFile.FaultOf(pair.Leaf, _time.GetUtcNow()) : null;
        if (fault != _fault && fault is not null)
        {
            TlsLog.CertificateUnacceptable(_logger, _options.CertFile, fault);
        }

        _fault = fault;
    }

    // Logs an error once while it lasts, so that many handshakes do not flood the log.
    private void Complain(string message, Exception? problem)
    {
        if (problem is not null && _complaints.GetValueOrDefault(message) != problem.Message)
        {
            TlsLog.FileUnusable(_logger, message, _options, problem.Message);
        }

        _complaints[message] = problem?.Message;
    }
}

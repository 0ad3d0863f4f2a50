using System.Security.Cryptography;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Tls.Files;

namespace Netcd.Ctl.Session;

/// <summary>
/// Reports errors in the files of --cert, --key and --cacert in Go's words and order; source:
/// client/pkg/transport/listener.go, tlsutil.go.
/// </summary>
internal static class CertificateFiles
{
    /// <summary>Creates a client, which reads the files and does not connect yet.</summary>
    /// <exception cref="ExitException">A file is missing or invalid.</exception>
    public static EtcdClient CreateClient(EtcdClientOptions options)
    {
        try
        {
            return new EtcdClient(options);
        }
        catch (Exception problem) when (problem is IOException or CryptographicException or ArgumentException
            or NotSupportedException)
        {
            // Decoding a certificate and its key takes milliseconds, so do it a second time only to find the error.
            Check(options.Tls);
            throw;
        }
    }

    private static void Check(EtcdTlsOptions? tls)
    {
        if (tls is null)
        {
            return;
        }

        var (certificate, key) = (tls.CertificateFile ?? "", tls.KeyFile ?? "");
        if (certificate.Length > 0 != key.Length > 0)
        {
            throw Bad($"KeyFile and CertFile must both be present[key: {key}, cert: {certificate}]");
        }

        try
        {
            if (certificate.Length > 0)
            {
                _ = new CertifiedKey(LoadedFile.Read(certificate), LoadedFile.Read(key));
            }

            if (tls.CaFile is { Length: > 0 } authorities)
            {
                LoadedFile.Read(authorities);
            }
        }
        catch (Exception problem) when (problem is IOException or CryptographicException)
        {
            throw Bad(problem.Message);
        }
    }

    private static ExitException Bad(string text) => new(ExitCodes.BadArguments, text);
}

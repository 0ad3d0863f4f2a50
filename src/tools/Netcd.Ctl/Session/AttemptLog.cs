using System.Security.Cryptography;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Tls.Files;

namespace Netcd.Ctl.Session;

/// <summary>
/// Logs each failed attempt at a call, as etcd's client does. After the first one, it also reports if our own
/// certificate is invalid.
/// </summary>
internal sealed class AttemptLog(ProgramConsole console, EtcdTlsOptions? tls)
{
    private bool _isExplained;

    public void Write(string logger, FailedAttempt attempt)
    {
        console.WriteErrorLine(LogLine.Json(
            DateTimeOffset.Now,
            "warn",
            logger,
            "v3/retry_interceptor.go:66",
            "retrying of unary invoker failed",
            fields => fields
                .Name("target").String($"etcd-endpoints://netcd/{attempt.Endpoint}")
                .Name("method").String(attempt.Path)
                .Name("attempt").Number(attempt.Attempt)
                .Name("error").String(attempt.Error)));
        if (!_isExplained)
        {
            _isExplained = true;
            Explain();
        }
    }

    private void Explain()
    {
        if (tls?.CertificateFile is not { Length: > 0 } file)
        {
            return;
        }

        try
        {
            var certificate = CertificateFile.ReadFirst(LoadedFile.Read(file));
            if (CertificateFile.FaultOf(certificate, DateTimeOffset.UtcNow) is { } fault)
            {
                console.WriteErrorLine($"The certificate in {file} {fault}.");
            }
        }
        catch (Exception problem) when (problem is IOException or CryptographicException)
        {
            // The file was readable when the command began. It is probably being replaced.
        }
    }
}

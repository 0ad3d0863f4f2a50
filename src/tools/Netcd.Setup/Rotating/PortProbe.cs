using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Setup.Issuing;
using Netcd.Setup.Plans;
using Netcd.Tls.Certificates;

namespace Netcd.Setup.Rotating;

/// <summary>Connects to one port of a member with a certificate of the new CA, and asks for its version.</summary>
internal sealed class PortProbe(MemberHost member, string side, int port, byte[] pair)
{
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);

    /// <param name="issuers">One of them must have signed the member's certificate.</param>
    /// <param name="cancellation">Stops the probe.</param>
    public async Task<PortFinding> RunAsync(Authority[] issuers, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(TimeLimit);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(member.Host.Text, port, limit.Token);
            return new PortFinding(member, side, await AskAsync(socket, issuers, limit.Token));
        }
        catch (Exception problem) when (
            problem is SocketException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            return new PortFinding(member, side, PortState.Unreachable);
        }
    }

    public static SslClientAuthenticationOptions Options(
        MemberHost member, X509Certificate2 own, Func<X509Certificate, bool> accepts)
    {
        return new SslClientAuthenticationOptions
        {
            TargetHost = member.Host.Text,
            ClientCertificateContext = SslStreamCertificateContext.Create(own, null, offline: true),
            CertificateChainPolicy = new X509ChainPolicy
            {
                DisableCertificateDownloads = true,
                RevocationMode = X509RevocationMode.NoCheck,
            },
            RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null && accepts(shown),
        };
    }

    public static bool IsIssuedBy(Authority[] issuers, byte[] raw)
    {
        try
        {
            return issuers.Any(issuer => issuer.HasIssued(new Certificate(raw)));
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private async Task<PortState> AskAsync(Socket socket, Authority[] issuers, CancellationToken cancellation)
    {
        var text = Encoding.ASCII.GetString(pair);
        using var own = X509Certificate2.CreateFromPem(text, text);
        var refusal = PortState.Unreachable;
        await using var stream = new SslStream(new NetworkStream(socket));
        var options = Options(member, own, shown =>
        {
            var isExpected = IsIssuedBy(issuers, shown.GetRawCertData());
            refusal = isExpected ? PortState.RefusesNewCa : PortState.ShowsOtherCertificate;
            return isExpected;
        });
        try
        {
            // In TLS 1.3, a client learns only from the first answer whether its certificate was accepted.
            await stream.AuthenticateAsClientAsync(options, cancellation);
            await stream.WriteAsync(
                Encoding.ASCII.GetBytes($"GET /version HTTP/1.1\r\nHost: {member.Host.InUrl}:{port}\r\n\r\n"),
                cancellation);
            return await stream.ReadAsync(new byte[1], cancellation) > 0 ? PortState.Ready : refusal;
        }
        catch (Exception problem) when (problem is AuthenticationException or IOException)
        {
            // In TLS 1.2, the refusal ends the handshake before the member's certificate is looked at.
            return refusal == PortState.Unreachable && problem is AuthenticationException
                ? PortState.RefusesNewCa
                : refusal;
        }
    }
}

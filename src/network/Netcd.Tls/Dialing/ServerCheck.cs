using Netcd.Tls.Certificates;
using Netcd.Tls.Trust;

namespace Netcd.Tls.Dialing;

/// <summary>Decides on the certificates of one server.</summary>
/// <param name="options">Whether to verify at all, and the allowed names.</param>
/// <param name="authorities">The trusted CAs; null for the system's.</param>
/// <param name="host">The name or address that was dialed.</param>
/// <param name="time">The clock.</param>
internal sealed class ServerCheck(
    TlsClientOptions options, CertificatePool? authorities, string host, TimeProvider time)
{
    /// <summary>The host without the brackets and the zone of an IPv6 address.</summary>
    public string Host { get; } = host.Contains(':') ? host.Trim('[', ']').Split('%')[0] : host;

    public Action<Certificate>? Received { get; init; }

    /// <summary>Whether the system decides, as in Go, because its CAs are not in files.</summary>
    public bool IsUpToSystem => authorities is null && !options.SkipsVerification && !OperatingSystem.IsLinux();

    /// <summary>Returns Go's reason why the server is not trusted; null if it is.</summary>
    /// <param name="encoded">The certificates that the server sent, in DER, its own first.</param>
    public string? Refuse(byte[][] encoded)
    {
        if (Verifier.Parse(encoded, isOfClient: false, out var refusal) is not { } sent)
        {
            return refusal;
        }

        Received?.Invoke(sent[0]);
        if (options.SkipsVerification)
        {
            return AllowList.Refuse(options, verified: null);
        }

        return Verifier.Refuse(sent, authorities, Verifier.ServerUsage, Host, time.GetUtcNow(), out _) is { } error
            ? Verifier.Failed + error
            : AllowList.Refuse(options, sent[0]);
    }
}

namespace Netcd.Tls.Dialing;

/// <summary>The options for outgoing connections. The certificate and its key may both be absent.</summary>
public sealed record TlsClientOptions : TlsOptions
{
    /// <summary>
    /// Whether to accept any server's certificate: <c>--insecure-skip-tls-verify</c>, <c>--peer-auto-tls</c>.
    /// </summary>
    public bool SkipsVerification { get; init; }

    /// <summary>
    /// Whether the pair is tried in a handshake at the start, as every later one is. A short command saves the
    /// milliseconds, because its first connection follows at once.
    /// </summary>
    public bool TriesFirstPair { get; init; }

    /// <summary>Whether to call OpenSSL. The client library also runs on systems where it needs SslStream.</summary>
    internal bool UsesOpenSsl { get; init; } = Native.NativeCalls.AreOn;
}

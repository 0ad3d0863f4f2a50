using System.Buffers;
using System.Security.Authentication;
using System.Security.Cryptography;
using Netcd.Native.Tls;
using Netcd.Tls.Dialing;
using Netcd.Tls.Serving;

namespace Netcd.Tls.Files;

/// <summary>
/// Tries a pair in a handshake in memory. Otherwise a member with a pair that OpenSSL cannot use would look healthy,
/// and fail every connection.
/// </summary>
internal static class TrialHandshake
{
    // Each side speaks at most three times.
    private const int RoundsMax = 4;

    private static readonly Lazy<TlsContext> AnyClient = new(static () =>
        TlsMaterial.ContextOf(new TlsClientOptions { CipherSuites = CipherSuites.Names }, null, null));

    /// <exception cref="CryptographicException">The handshake failed. The message names the files.</exception>
    public static void Run(CertifiedKey pair, TlsOptions options)
    {
        // Only a server's key has to suit the cipher suites.
        var serving = options as TlsServerOptions ?? new TlsServerOptions();
        using var context = TlsMaterial.ContextOf(
            serving with { ClientCertAuth = false, TrustedCAFile = "" }, pair, null);
        try
        {
            using var client = new TlsSession(AnyClient.Value);
            using var server = new TlsSession(context);
            var (toServer, toClient) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
            for (var round = 0; round < RoundsMax; round++)
            {
                if (Step(client, toClient, toServer))
                {
                    return;
                }

                Step(server, toServer, toClient);
            }

            throw new AuthenticationException("the handshake does not end");
        }
        catch (AuthenticationException problem)
        {
            throw Refusal(pair, problem);
        }
    }

    /// <summary>Explains an error of OpenSSL, and names the files.</summary>
    public static CryptographicException Refusal(CertifiedKey? pair, AuthenticationException problem)
    {
        var reason = problem.Message switch
        {
            "ee key too small" when pair?.Leaf.Key.RsaBits is > 0 and var bits =>
                $"the key is too small (RSA with {bits} bits) for the security level of this system's OpenSSL",
            "no shared cipher" => "its key suits none of the cipher suites",
            var other => $"OpenSSL reports: {other}",
        };
        return pair?.Refusal($"tls: the certificate cannot be used in a handshake: {reason}", problem)
            ?? new CryptographicException($"tls: {reason}", problem);
    }

    private static bool Step(TlsSession session, ArrayBufferWriter<byte> input, ArrayBufferWriter<byte> output)
    {
        var isComplete = session.Handshake(input.WrittenSpan, out _, output, static _ => CertificateVerdict.Accepted);
        input.ResetWrittenCount();
        return isComplete;
    }
}

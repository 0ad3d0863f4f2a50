using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Start;
using Netcd.Disk;
using Netcd.WebConsole;

namespace Netcd.Commands.Serving;

/// <summary>The flags that say where the console listens.</summary>
internal static class ListenFlags
{
    public const string Listen = "listen";

    private const string Certificate = "listen-cert";
    private const string Key = "listen-key";

    public static void AddTo(FlagSet flags)
    {
        flags.String(Listen, "127.0.0.1:2390", "ADDRESS:PORT to listen on. Other addresses than loopback need TLS");
        flags.String(Certificate, "", "File with the certificate that the console shows to browsers");
        flags.String(Key, "", "File with the key of that certificate");
    }

    public static ConsoleOptions Read(Invocation invocation)
    {
        var text = invocation.Text(Listen);
        var colon = text.LastIndexOf(':');
        var host = colon < 0
            ? "?"
            : text[..colon] switch { "" => "0.0.0.0", "localhost" => "127.0.0.1", var one => one };
        if (!IPAddress.TryParse(host, out var address) || !(host.StartsWith('[') || host.Count('.') == 3)
            || !ushort.TryParse(text[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var port))
        {
            throw Bad($"--{Listen} takes an IP address and a port, such as 127.0.0.1:2390, not {GoText.Quote(text)}");
        }

        var (certificate, key) = (invocation.Text(Certificate), invocation.Text(Key));
        if (certificate.Length > 0 != key.Length > 0)
        {
            throw Bad($"--{Certificate} and --{Key} must be given together");
        }

        if (certificate.Length == 0 && !IPAddress.IsLoopback(address))
        {
            throw Bad(
                $"other machines can reach {text}, so it needs TLS: give --{Certificate} and --{Key}, or keep "
                + "loopback and use ssh -L");
        }

        // The token's random digits come from OpenSSL too.
        OpenSsl.Require();
        return new ConsoleOptions(new IPEndPoint(address, port))
        {
            Certificates = certificate.Length == 0 ? [] : Load(certificate, key),
        };
    }

    private static X509Certificate2Collection Load(string certificate, string key)
    {
        try
        {
            var pem = File.ReadAllText(SystemPath.Of(certificate));
            X509Certificate2Collection chain = [];
            chain.ImportFromPem(pem);
            return [X509Certificate2.CreateFromPem(pem, File.ReadAllText(SystemPath.Of(key))), .. chain.Skip(1)];
        }
        catch (Exception problem) when (
            problem is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw Bad($"cannot use --{Certificate} and --{Key}: {problem.Message}");
        }
    }

    private static ExitException Bad(string text) => new(ExitCodes.BadArguments, text);
}

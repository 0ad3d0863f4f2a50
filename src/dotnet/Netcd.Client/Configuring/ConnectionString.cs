using System.Data.Common;
using System.Globalization;
using Netcd.Base.GoSyntax;
using Netcd.Client.Endpoints;

namespace Netcd.Client.Configuring;

/// <summary>Reads connection strings. No error repeats a value that may be a secret, or a part of one.</summary>
internal static class ConnectionString
{
    private const string Keys = "Endpoints, Username, Password, Token, CaFile, CertificateFile, KeyFile, ServerName, "
        + "InsecureSkipVerify, CommandTimeout, ConnectTimeout, DialTimeout, KeepAliveTime, KeepAliveTimeout, "
        + "EndpointSyncInterval, FailsFast, SendBytesMax and ReceiveBytesMax";

    private static readonly string[] EmptyFiles = ["cafile=", "certificatefile=", "keyfile=", "servername="];

    /// <summary>Whether a text is more than one endpoint. The path of a Unix socket may have commas.</summary>
    public static bool IsOne(string text) =>
        Endpoint.IsUnix(text) ? ShownEndpoint.Of(text) != text : text.AsSpan().ContainsAny(',', ';') || HasKey(text);

    /// <exception cref="FormatException">The text is invalid.</exception>
    public static EtcdClientOptions Parse(string text)
    {
        // Some editors put a byte order mark before the text of a file.
        text = text.TrimStart('\uFEFF');
        var pairs = new DbConnectionStringBuilder();
        try
        {
            pairs.ConnectionString = HasKey(text) ? text : $"Endpoints={text}";
        }
        catch (ArgumentException)
        {
            throw Invalid("it must look like KEY=VALUE;KEY=VALUE, with quotes around a value that has a semicolon");
        }

        // The builder drops empty values. A template without its variable would then send the password in clear.
        if (PartsOf(text).FirstOrDefault(EmptyFiles.Contains) is { } empty)
        {
            throw Invalid($"{empty} has no value. For TLS without files, leave it out, and use https://");
        }

        var options = new EtcdClientOptions { Endpoints = [] };
        foreach (KeyValuePair<string, object> pair in pairs)
        {
            var key = pair.Key.Replace(" ", "", StringComparison.Ordinal);
            options = Set(options, key, (string)pair.Value) ?? throw Invalid(

                // After a secret without quotes, this may be the rest of it.
                $"{(options.Password is null && options.Token is null ? GoText.Quote(key) : "a key after the secret")}"
                + $" is unknown. The keys are {Keys}");
        }

        return options switch
        {
            { Endpoints.Count: 0 } => throw Invalid("it has no endpoint"),
            { Username: null, Password: not null } or { Username: not null, Password: null } =>
                throw Invalid("it needs both Username and Password, or neither"),
            _ => options,
        };
    }

    // It does not know quotes, so it serves only to look for keys.
    private static IEnumerable<string> PartsOf(string text) =>
        text.Split(';').Select(static part => string.Concat(part.Where(static one => !char.IsWhiteSpace(one))))
            .Select(static part => part.ToLowerInvariant());

    private static bool HasKey(string text) =>
        text.IndexOf('=') is >= 0 and var end && !text.AsSpan(0, end).Contains(':');

    // Returns null if the key is unknown.
    private static EtcdClientOptions? Set(EtcdClientOptions options, string key, string value)
    {
        var tls = options.Tls ?? new EtcdTlsOptions();
        return key switch
        {
            "endpoints" or "endpoint" => options with { Endpoints = EndpointsOf(value) },
            "username" or "user" or "userid" => options with { Username = value },
            "password" => options with { Password = value },
            "token" => options with { Token = value },
            "cafile" => options with { Tls = tls with { CaFile = value } },
            "certificatefile" => options with { Tls = tls with { CertificateFile = value } },
            "keyfile" => options with { Tls = tls with { KeyFile = value } },
            "servername" => options with { Tls = tls with { ServerName = value } },
            "insecureskipverify" =>
                Switch(key, value) ? options with { Tls = tls with { InsecureSkipVerify = true } } : options,
            "commandtimeout" => options with { CommandTimeout = Limit(key, value) },
            "connecttimeout" => options with { ConnectTimeout = Limit(key, value) },
            "dialtimeout" => options with { DialTimeout = Duration(key, value) },
            "keepalivetime" => options with { KeepAliveTime = Limit(key, value) },
            "keepalivetimeout" => options with { KeepAliveTimeout = Duration(key, value) },
            "endpointsyncinterval" => options with { EndpointSyncInterval = Limit(key, value) },
            "failsfast" => options with { FailsFast = Switch(key, value) },
            "sendbytesmax" => options with { SendBytesMax = Bytes(key, value) },
            "receivebytesmax" => options with { ReceiveBytesMax = Bytes(key, value) },
            _ => null,
        };
    }

    private static string[] EndpointsOf(string value)
    {
        var endpoints = value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var wrong = Array.FindIndex(endpoints, static one => !IsEndpoint(one));
        return wrong < 0
            ? endpoints
            : throw Invalid(
                $"endpoint {wrong + 1} must look like http://HOST:PORT. Commas separate endpoints, and semicolons "
                + "the other settings");
    }

    private static bool IsEndpoint(string text)
    {
        try
        {
            var endpoint = Endpoint.Parse(text, hasTls: false);
            return !endpoint.MayHaveSecret && (endpoint.UnixPath is not null || !text.Any(static one => one <= ' '));
        }
        catch (UriFormatException)
        {
            return false;
        }
    }

    private static TimeSpan? Limit(string key, string value) =>
        Duration(key, value) is { Ticks: > 0 } limit ? limit : null;

    // A number alone counts seconds, as in the connection strings of databases.
    private static TimeSpan Duration(string key, string value) =>
        (GoDuration.TryParse(value, out var time)
            || (char.IsAsciiDigit(value.LastOrDefault()) && GoDuration.TryParse($"{value}s", out time))
            || TimeSpan.TryParseExact(value, @"h\:mm\:ss", CultureInfo.InvariantCulture, out time))
        && time >= TimeSpan.Zero
            ? time
            : throw Invalid($"{key} must be a time such as 5, 500ms or 00:01:30");

    private static bool Switch(string key, string value) =>
        bool.TryParse(value, out var isOn) ? isOn : throw Invalid($"{key} must be true or false");

    private static int Bytes(string key, string value) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) && bytes > 0
            ? bytes
            : throw Invalid($"{key} must be a number of bytes from 1 to {int.MaxValue}");

    // A malformed endpoint has this type of exception, too.
    private static UriFormatException Invalid(string reason) => new($"invalid connection string for etcd: {reason}");
}

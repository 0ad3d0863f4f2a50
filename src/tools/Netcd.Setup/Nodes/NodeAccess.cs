using System.Security.Cryptography;
using Netcd.Setup.Folders;
using Netcd.Tls.Certificates;
using Netcd.Tls.Files;
using Netcd.Tls.Trust;

namespace Netcd.Setup.Nodes;

/// <summary>How a client on its machine reaches a member. It only reads the files that it is asked for.</summary>
public sealed class NodeAccess(NodeMember member, NodeFiles files)
{
    internal const string UsualUrl = "http://localhost:2379";

    private MemberFlags Settings => member.Settings;

    /// <summary>The nearest URL of the member for which its certificate is valid.</summary>
    public Uri Endpoint => field ??= FindEndpoint();

    public bool UsesTls => Endpoint.Scheme == "https";

    /// <summary>Where this member serves metrics, and the same ports for any host, as <c>http://:2381</c>.</summary>
    public IReadOnlyList<string> MetricsUrls =>
    [
        .. Settings.UrlsOf("listen-metrics-urls").Concat(Settings.UrlsOf("listen-client-http-urls"))
            .SelectMany(static url => new[] { TextOf(Reachable(url)), $"{url.Scheme}://:{url.Port}" }).Distinct(),
    ];

    /// <summary>
    /// Where the other members probably serve clients. The list may be old, so there are none without TLS, which tells
    /// the members from whatever has their addresses now.
    /// </summary>
    public IReadOnlyList<Uri> OtherEndpoints =>
    [
        .. from peer in Settings.UrlsOf("initial-cluster")
           where UsesTls && !member.PeerUrls.Any(own => own.Host == peer.Host)
           select new UriBuilder(Endpoint) { Host = peer.Host }.Uri,
    ];

    public static string TextOf(Uri url) => $"{url.Scheme}://{url.Host}:{url.Port}";

    /// <summary>Returns the file of the CA that has signed the member's certificate; empty for the system's.</summary>
    /// <exception cref="NodeException">The file cannot be read.</exception>
    public string FindAuthority()
    {
        var own = Parse(Settings.PathOf("cert-file"));
        var isSelfSigned = own is not null && CertificateUse.IssuerOf(own) == own.SubjectText;
        string[] places =
        [
            Settings.PathInVariable("ETCDCTL_CACERT"), isSelfSigned ? Settings.PathOf("cert-file") : "",
            Settings.PathOf("trusted-ca-file"),
        ];
        return places.FirstOrDefault(files.CanRead, "");
    }

    /// <summary>Returns a client's certificate and key; empty if the member asks for none.</summary>
    /// <exception cref="NodeException">The machine has none, or it cannot be read.</exception>
    public (string Certificate, string Key) FindIdentity()
    {
        // As in etcd, a trusted CA alone makes the member ask for a certificate.
        if (Settings["trusted-ca-file"].Length == 0 && Settings["client-cert-auth"] is not ("true" or "1"))
        {
            return ("", "");
        }

        var server = Settings.PathOf("cert-file");
        var folder = server[..Math.Max(server.LastIndexOf('/'), 0)];
        var admin = $"{folder[..Math.Max(folder.LastIndexOf('/'), 0)]}/{FolderNames.Admin}/{FolderNames.ClientPair}";
        (string Certificate, string Key)[] pairs =
        [
            (Settings.PathInVariable("ETCDCTL_CERT"), Settings.PathInVariable("ETCDCTL_KEY")),
            ($"{folder}/healthcheck-client.crt", $"{folder}/healthcheck-client.key"),
            member.Layout is NodeLayout.K3s or NodeLayout.Rke2
                ? ($"{folder}/client.crt", $"{folder}/client.key")
                : ("", ""),
            server == $"{folder}/{FolderNames.ServerPair}" ? (admin, admin) : ("", ""),
            (server, Settings.PathOf("key-file")),
            (Settings.PathOf("peer-cert-file"), Settings.PathOf("peer-key-file")),
        ];

        // An expired certificate is the last choice. It is still taken, so that the error names the true cause.
        var usable = pairs.Select(pair => (Pair: pair, Parsed: Parse(pair.Certificate)))
            .Where(static one => one.Parsed is { } parsed && CertificateUse.IsForClients(parsed))
            .Where(one => files.CanRead(one.Pair.Key));
        return usable.Where(static one => one.Parsed!.NotAfter > TimeProvider.System.GetUtcNow()).Concat(usable)
            .Select(static one => ((string, string)?)one.Pair).FirstOrDefault()
            ?? throw new NodeException(
                $"{member} asks for a certificate, and {folder} has none for clients. Give --cert and --key");
    }

    internal static Uri Reachable(Uri url) =>
        url.Host is "0.0.0.0" or "[::]" ? new UriBuilder(url) { Host = "127.0.0.1" }.Uri : url;

    private Uri FindEndpoint()
    {
        var listened = Settings.UrlsOf("listen-client-urls", UsualUrl).Select(Reachable)
            .OrderByDescending(static url => url.IsLoopback).ToList();
        if (listened.Count == 0)
        {
            throw new NodeException($"{member} listens on no TCP port for clients. Give --endpoints");
        }

        var certificate = listened[0].Scheme == "https" ? Parse(Settings.PathOf("cert-file")) : null;
        return listened.Concat(Settings.UrlsOf("advertise-client-urls")).FirstOrDefault(
            url => url.Scheme == "http" || certificate is null
                || CertificateUse.RefuseHost(certificate, url.Host.Trim('[', ']')) is null,
            listened[0]);
    }

    // Returns null if the file is missing or damaged.
    private Certificate? Parse(string path)
    {
        try
        {
            return files.Read(path) is { } contents ? CertificateFile.ReadFirst(new LoadedFile(path, contents)) : null;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}

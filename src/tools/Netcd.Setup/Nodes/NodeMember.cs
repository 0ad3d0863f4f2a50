using Netcd.Base;

namespace Netcd.Setup.Nodes;

/// <summary>The member that is set up on this machine. It may be stopped.</summary>
/// <param name="Layout">What has installed it.</param>
/// <param name="Source">The file that has its settings.</param>
/// <param name="Settings">Its flags.</param>
public sealed record NodeMember(NodeLayout Layout, string Source, MemberFlags Settings)
{
    private const string UsualPeerUrl = "http://localhost:2380";

    /// <summary>The API server's <c>--encryption-provider-config</c>; empty if there is none on this machine.</summary>
    public string EncryptionFile { get; init; } = "";

    /// <summary>Whether this program runs in the member's container, and so ends with the member.</summary>
    public bool IsInContainer { get; init; }

    /// <summary>Other manifests of this member in the kubelet's folder, such as an editor's backup.</summary>
    public IReadOnlyList<string> Copies { get; init; } = [];

    /// <summary>Why it is not certain how to stop it, or which files it uses; empty if it is.</summary>
    public string Doubt { get; init; } = "";

    /// <summary>The namespace and the name of its pod, as the folder of its logs has them.</summary>
    public string Pod { get; init; } = "kube-system_etcd";

    /// <summary>The unit that starts it; empty for a pod of the kubelet, or if that is unknown.</summary>
    public string Unit => Layout switch
    {
        NodeLayout.K3s => "k3s",
        NodeLayout.Rke2 => "rke2-server",
        NodeLayout.Kubespray or NodeLayout.Systemd or NodeLayout.Init => "etcd",
        _ => "",
    };

    /// <summary>Where the manifest of its pod is while it runs.</summary>
    public string Manifest => PodFolder.RunningPathOf(Source);

    /// <summary>Where the manifest of its pod is while it is stopped.</summary>
    public string StoppedManifest => PodFolder.StoppedPathOf(Manifest);

    /// <summary>Whether it would join a cluster if it had no data, and not found one.</summary>
    /// <remarks>k3s and RKE2 write their settings anew at each start.</remarks>
    public bool Joins =>
        Layout is NodeLayout.K3s or NodeLayout.Rke2 ? HasServer : Settings["initial-cluster-state"] == "existing";

    /// <summary>What <see cref="Joins"/> asks of its settings.</summary>
    public string JoinSetting => Layout is NodeLayout.K3s or NodeLayout.Rke2
        ? $"another server as \"server\" in the configuration of {LayoutName}"
        : "initial-cluster-state=existing";

    public string Name => Settings["name"] is { Length: > 0 } name ? name : "default";

    public string DataDirectory => Settings.Locate(DataFlag);

    /// <summary>Empty if the log is in the data directory.</summary>
    public string WalDirectory => Settings.PathOf("wal-dir");

    /// <summary>After their first start, k3s and RKE2 tell only where the member listens.</summary>
    public IReadOnlyList<Uri> PeerUrls => Settings.UrlsOf("initial-advertise-peer-urls") is [_, ..] advertised
        ? advertised
        :
        [
            .. Settings.UrlsOf("listen-peer-urls").Where(static url => url == NodeAccess.Reachable(url))
                .OrderBy(static url => url.IsLoopback).Take(1),
        ];

    public IReadOnlyList<Uri> PeerListeners => Settings.UrlsOf("listen-peer-urls", UsualPeerUrl);

    public string LayoutName => Layout switch
    {
        NodeLayout.Kubeadm => "kubeadm",
        NodeLayout.Kubespray => "Kubespray",
        NodeLayout.K3s => "k3s",
        NodeLayout.Rke2 => "RKE2",
        NodeLayout.Systemd => "etcd.service",
        NodeLayout.Init => "etcdutl init",
        _ => "this machine",
    };

    internal bool HasServer { get; init; }

    internal string DataFlag => Settings["data-dir"] is { Length: > 0 } path ? path : $"{Name}.etcd";

    /// <summary>Whether the other members reach it at this URL, or it listens there.</summary>
    public bool HasPeerUrl(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var wanted)
        && (PeerUrls is [] ? [new Uri(UsualPeerUrl)] : PeerUrls).Concat(PeerListeners)
            .Any(own => own.Host == wanted.Host && own.Port == wanted.Port);

    /// <summary>Whether a client's endpoint, as HOST:PORT or a URL, may lead to this member's cluster.</summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="onAnyHost">Whether the port alone decides.</param>
    public bool MayServe(string endpoint, bool onAnyHost)
    {
        var hasScheme = endpoint.Contains("://", StringComparison.Ordinal);
        var own = Settings.UrlsOf("listen-client-urls", NodeAccess.UsualUrl)
            .Concat(Settings.UrlsOf("advertise-client-urls")).Select(NodeAccess.Reachable).ToList();
        return Uri.TryCreate(hasScheme ? endpoint : $"http://{endpoint}", UriKind.Absolute, out var url)
            && own.Exists(one => one.Port == url.Port)
            && own.Concat(Settings.UrlsOf("initial-cluster"))
                .Any(one => onAnyHost || one.Host == url.Host || (one.IsLoopback && url.IsLoopback));
    }

    public override string ToString() => VisibleText.Of($"the member {Name} of {LayoutName}");

    /// <summary>Whether the two could not listen for peers at the same time.</summary>
    internal bool SharesPeerPortWith(NodeMember other) => PeerListeners.Any(own => other.PeerListeners.Any(one =>
        one.Port == own.Port && (one.Host == own.Host
            || (one.IsLoopback && own.IsLoopback && (one.Host == "localhost" || own.Host == "localhost"))
            || one != NodeAccess.Reachable(one) || own != NodeAccess.Reachable(own))));
}

using Netcd.Base;

namespace Netcd.Setup.Nodes;

/// <summary>The member that is set up on this machine. It may be stopped.</summary>
/// <param name="Layout">What has installed it.</param>
/// <param name="Source">The file that has its settings.</param>
/// <param name="Settings">Its flags.</param>
public sealed record NodeMember(NodeLayout Layout, string Source, MemberFlags Settings)
{
    /// <summary>The API server's <c>--encryption-provider-config</c>; empty if there is none on this machine.</summary>
    public string EncryptionFile { get; init; } = "";

    /// <summary>Whether this program runs in the member's container, and so ends with the member.</summary>
    public bool IsInContainer { get; init; }

    public string Name => Settings["name"] is { Length: > 0 } name ? name : "default";

    public string DataDirectory =>
        Settings.PathOf("data-dir") is { Length: > 0 } path ? path : Settings.Locate($"{Name}.etcd");

    /// <summary>Empty if the log is in the data directory.</summary>
    public string WalDirectory => Settings.PathOf("wal-dir");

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

    public override string ToString() => VisibleText.Of($"the member {Name} of {LayoutName}");
}

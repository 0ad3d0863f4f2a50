namespace Netcd.Setup.Nodes;

/// <summary>What has installed a member, and so decides where its files are and how it is stopped.</summary>
public enum NodeLayout
{
    /// <summary>A static pod, as kubeadm writes it.</summary>
    Kubeadm,

    Kubespray,
    K3s,
    Rke2,

    /// <summary>The unit <c>etcd.service</c> of a package, or of the operator.</summary>
    Systemd,

    /// <summary>A member's folder of <c>etcdutl init</c>, with its unit.</summary>
    Init,

    /// <summary>A configuration file or a process, without a sign of what starts it.</summary>
    Other,
}

using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Kubernetes;

/// <summary>Settings of a control plane.</summary>
/// <param name="Kinds">The program of each etcd member.</param>
internal sealed record ControlPlaneOptions(params ServerKind[] Kinds)
{
    /// <summary>API server flags in addition to kubeadm's own.</summary>
    public IReadOnlyDictionary<string, string> ApiServerFlags { get; init; } =
        new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Flags of the etcd members in addition to kubeadm's own.</summary>
    public IReadOnlyList<string> MemberFlags { get; init; } = [];

    /// <summary>Flags of the controller manager and the scheduler in addition to kubeadm's own.</summary>
    public IReadOnlyList<string> ControllerFlags { get; init; } = [];

    /// <summary>Whether further members are added as learners, updated and promoted.</summary>
    public bool JoinsLearners { get; init; }

    /// <summary>Whether the API server encrypts secrets before it stores them.</summary>
    public bool EncryptsSecrets { get; init; }
}

namespace Netcd.Live;

/// <summary>How a server answers a watch stream's progress requests.</summary>
internal enum ProgressSupport
{
    /// <summary>Not at all, like Go's grpc-proxy.</summary>
    None,

    /// <summary>At once, even if a watch has not received all changes yet, like etcd 3.4.23.</summary>
    Premature,

    /// <summary>Only after all changes up to the answer's revision.</summary>
    Reliable,
}

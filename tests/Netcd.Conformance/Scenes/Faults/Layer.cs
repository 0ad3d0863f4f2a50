namespace Netcd.Conformance.Scenes.Faults;

/// <summary>What a fault acts on. The faults of a pair have different layers, so that neither ends the other.</summary>
internal enum Layer
{
    /// <summary>The fault is in no pair, because it needs the cluster to itself.</summary>
    Alone,
    Processes,
    Network,
    Disks,
    Data,
    Membership,
}

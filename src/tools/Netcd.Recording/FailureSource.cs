namespace Netcd.Recording;

/// <summary>The part of the recorder's work that has failed. It is a label of a metric.</summary>
public enum FailureSource
{
    Cluster,
    Store,
    Snapshot,
    Retention,
    Hash,
}

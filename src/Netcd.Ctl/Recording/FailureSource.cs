namespace Netcd.Ctl.Recording;

/// <summary>The part of the recorder's work that has failed. It is a label of a metric.</summary>
internal enum FailureSource
{
    Cluster,
    Store,
    Snapshot,
    Retention,
    Hash,
}

namespace Netcd.Live.Reclaiming;

/// <summary>What takes up the largest part of a database file.</summary>
public enum SpaceCause
{
    Unknown,
    FreePages,
    OldRevisions,
    LiveKeys,
}

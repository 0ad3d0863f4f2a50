namespace Netcd.Store.Checkpoints;

/// <summary>The blocks of a checkpoint, in the order of the file.</summary>
internal enum BlockKind
{
    Header = 1,
    OldRevisions = 2,
    Tombstones = 3,
    Keys = 4,
    History = 5,
    End = 6,
}

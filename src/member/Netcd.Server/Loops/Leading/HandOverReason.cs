namespace Netcd.Server.Loops.Leading;

/// <summary>Why a member wants another leader.</summary>
internal enum HandOverReason
{
    None,
    Priority,
    LostEntries,
    SlowDisk,
    HungDisk,
    Quarantine,
    Stop,
}

namespace Netcd.Server.Leading;

/// <summary>Why a member wants another leader. The reasons from <see cref="HungDisk"/> on are urgent.</summary>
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

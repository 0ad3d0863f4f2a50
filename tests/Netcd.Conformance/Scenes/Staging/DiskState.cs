namespace Netcd.Conformance.Scenes.Staging;

internal enum DiskState
{
    Sound,

    /// <summary>Syncs and other calls that change files wait.</summary>
    Stalled,

    /// <summary>Syncs end with an I/O error.</summary>
    Failing,
}

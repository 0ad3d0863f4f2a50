using Netcd.Offline.Reading;

namespace Netcd.Offline.Salvaging;

/// <param name="DataDirectory">Absolute path of the damaged member's directory.</param>
/// <param name="Output">Absolute path of the snapshot to write. It must not exist.</param>
public sealed record SalvageOptions(string DataDirectory, string Output)
{
    /// <summary>Absolute path of the log; null if it is in the data directory.</summary>
    public string? WalDirectory { get; init; }

    /// <summary>An earlier snapshot or data directory of the same cluster; null for none.</summary>
    public string? Backup { get; init; }

    /// <summary>How to unpack the backup.</summary>
    public StoreFileOptions BackupFiles { get; init; } = new();

    /// <summary>Whether authentication may be turned off if the user root is lost.</summary>
    public bool MayDisableAuth { get; init; }
}

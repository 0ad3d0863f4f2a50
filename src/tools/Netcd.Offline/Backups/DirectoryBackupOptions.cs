namespace Netcd.Offline.Backups;

/// <summary>The options of <c>backup</c>, named after its flags.</summary>
public sealed record DirectoryBackupOptions
{
    public required string DataDirectory { get; init; }

    /// <summary>Null for <c>member/wal</c> in the data directory.</summary>
    public string? WalDirectory { get; init; }

    public required string BackupDirectory { get; init; }

    /// <summary>Null for <c>member/wal</c> in the backup directory.</summary>
    public string? BackupWalDirectory { get; init; }

    /// <summary>Whether to copy the database, and to keep version 3 requests in the log.</summary>
    public bool WithV3 { get; init; } = true;
}

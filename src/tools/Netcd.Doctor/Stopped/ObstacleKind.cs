namespace Netcd.Doctor.Stopped;

/// <summary>Why netcd does not start on a directory, or why that could not be tried.</summary>
public enum ObstacleKind
{
    /// <summary>The path is missing, or is a directory without a member's data.</summary>
    NoData,

    /// <summary>The path is a file, such as a backup.</summary>
    File,

    UnfinishedRestore,

    UnfinishedRecovery,

    /// <summary>Another process has locked the files.</summary>
    InUse,

    /// <summary>Reading failed, so the data may be intact.</summary>
    Unreadable,

    MissingLog,

    /// <summary>The given log directory has no log, but the data directory has one.</summary>
    MisplacedLog,

    DamagedLog,

    /// <summary>The database is missing, or older than the newest snapshot.</summary>
    MissingDatabase,

    DamagedDatabase,

    V2Keys,

    V2Proxy,

    TooNew,

    /// <summary>Any other refusal.</summary>
    Other,

    /// <summary>The only voter's log is older than its database.</summary>
    LogBehind,

    /// <summary>A leader has counted on entries that the log lacks. The member exits if it starts at all.</summary>
    Outdated,
}

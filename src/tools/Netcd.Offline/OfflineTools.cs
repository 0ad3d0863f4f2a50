using Netcd.Base;
using Netcd.Disk;

namespace Netcd.Offline;

/// <summary>
/// The disk, log and progress callback that offline operations use. As thread-safe as these parts are.
/// </summary>
public sealed record OfflineTools(IDisk Disk)
{
    /// <summary>Receives log lines, with etcd's messages; null for no log.</summary>
    public IMemberLog? Log { get; init; }

    /// <summary>The clock from which a restore takes its <see cref="Backups.RaisedTerm"/>.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Reports the progress of long operations; null for no reports.</summary>
    public OfflineProgress? Progress { get; init; }

    /// <summary>
    /// How long to wait for a database file that a member has locked; zero for no limit. If null, a defragmentation
    /// waits without a limit, and other operations do not wait.
    /// </summary>
    public TimeSpan? LockTimeout { get; init; }

    /// <summary>Whether the status of a backup counts live keys instead of all records, as since etcd 3.6.</summary>
    public bool CountsLiveKeys { get; init; }

    /// <summary>Whether messages have the wording of etcd 3.6.</summary>
    public bool HasNewMessages { get; init; }

    internal void Info(string message, params ReadOnlySpan<(string Key, object? Value)> fields) =>
        Log?.Log(RaftLogLevel.Information, message, fields);

    internal void Warn(string message, params ReadOnlySpan<(string Key, object? Value)> fields) =>
        Log?.Log(RaftLogLevel.Warning, message, fields);

    internal void Error(string message, params ReadOnlySpan<(string Key, object? Value)> fields) =>
        Log?.Log(RaftLogLevel.Error, message, fields);
}

/// <summary>Reports the progress of a long operation. It is called often, but by only one thread at a time.</summary>
/// <param name="work">The operation in plain words, such as "copying".</param>
/// <param name="done">Number of bytes or records processed so far.</param>
/// <param name="total">Total number of bytes or records.</param>
public delegate void OfflineProgress(string work, long done, long total);

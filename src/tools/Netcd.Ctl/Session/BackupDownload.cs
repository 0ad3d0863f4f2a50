using System.Diagnostics;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Client;
using Netcd.Client.Endpoints;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Disk;
using Netcd.Native;
using Netcd.Offline.Backups;

namespace Netcd.Ctl.Session;

/// <summary>
/// Downloads a backup to <c>FILE.part</c> and renames it only when it is complete: the last 32 bytes must be the
/// SHA-256 of everything before them, and everything must be on disk. Source: client/v3/snapshot/v3_snapshot.go.
/// </summary>
internal sealed class BackupDownload(ProgramConsole console, IDisk disk, string endpoint, string path)
{
    private const int PageBytes = 512;

    private readonly string _part = path + ".part";
    private bool _isMade;

    /// <summary>The storage version that the member has sent; empty before etcd 3.6.</summary>
    public string Version { get; private set; } = "";

    /// <summary>Whether to fail instead of replacing a file.</summary>
    public bool KeepsExisting { get; init; }

    public async Task RunAsync(EtcdClient client, CancellationToken limit)
    {
        // etcdctl reports this only after it has downloaded the whole backup.
        if (disk.DirectoryExists(path))
        {
            throw Failed($"{path} is a directory: name a file in it");
        }

        if (IsOpenDatabase())
        {
            throw Failed($"{path} is the database of a running member: name another file");
        }

        RefuseToReplace();
        try
        {
            // Bypass the page cache: a member on this machine needs it, and a backup is rarely read soon.
            using (var file = Create())
            {
                await FetchAsync(client, file, limit);
            }

            RefuseToReplace();
            Rename();
        }
        finally
        {
            Remove();
        }
    }

    private async Task FetchAsync(EtcdClient client, IDiskFile file, CancellationToken limit)
    {
        var start = Stopwatch.GetTimestamp();
        Log("snapshot/v3_snapshot.go:65", "created temporary db file", fields => fields.Name("path").String(_part));
        Log("v3/maintenance.go:212", "opened snapshot stream; downloading", null);
        Log("snapshot/v3_snapshot.go:73", "fetching snapshot",
            fields => fields.Name("endpoint").String(ShownEndpoint.Of(endpoint)));
        using var progress = new ProgressBar(console, TimeProvider.System, TimeSpan.Zero);
        await using var writer = new BackupFileWriter(
            file, isUncached: true, isHashed: true, BackupFileWriter.TrailerBytes, sharesDisk: true);
        await foreach (var piece in client.Maintenance.SnapshotPartsAsync(limit))
        {
            if (writer.Length == 0)
            {
                Version = piece.Version;
                Reserve(file, piece.Blob.Length + (long)piece.RemainingBytes + BackupFileWriter.TrailerBytes);
            }

            await WriteAsync(writer, piece.Blob, limit);
            progress.Report("snapshot", writer.Length, writer.Length + (long)piece.RemainingBytes);
        }

        progress.Dispose();
        Log("v3/maintenance.go:220", "completed snapshot read; closing", null);
        await CompleteAsync(writer, file);
        Log(
            "snapshot/v3_snapshot.go:88",
            "fetched snapshot",
            fields => Describe(fields, writer.Length, Stopwatch.GetElapsedTime(start)));
    }

    private void Describe(GoJsonWriter fields, long bytes, TimeSpan took)
    {
        fields.Name("endpoint").String(ShownEndpoint.Of(endpoint))
            .Name("size").String(HumanBytes.Format((ulong)bytes)).Name("took");
        if (ToolsRelease.Of(console).HasNewMessages)
        {
            fields.String(GoDuration.Format(took)).Name("etcd-version").String(Version);
        }
        else
        {
            fields.String(Ago(took));
        }
    }

    private void RefuseToReplace()
    {
        if (KeepsExisting && disk.FileExists(path))
        {
            throw Failed($"{path} exists, and nothing was saved: to save again, give that file another name first");
        }
    }

    // Scripts may lock their own backup, so the lock alone does not tell.
    private bool IsOpenDatabase()
    {
        var isOpen = false;
        try
        {
            using var file = Path.GetFileName(path) == "db" ? disk.Open(path, DiskOpenMode.Read) : null;
            isOpen = true;
            return file?.TryLock(DiskLock.SharedFlock) == false;
        }
        catch (IOException problem) when (isOpen && !NativeCalls.AreOn)
        {
            // The framework's locks may be off, although a member holds the file.
            throw Failed(problem.Message);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private IDiskFile Create()
    {
        try
        {
            // Truncating a link would destroy the file behind it.
            if (disk.FileExists(_part))
            {
                disk.DeleteFile(_part);
            }

            var file = disk.Open(_part, DiskOpenMode.CreateUncached);
            _isMade = true;
            return file;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw Failed($"could not open {_part} ({problem.Message})");
        }
    }

    // Reserve the space first, so that a full disk is reported at once and the file is contiguous.
    private void Reserve(IDiskFile file, long bytes)
    {
        try
        {
            file.Allocate(bytes);
        }
        catch (IOException problem)
        {
            throw Failed(FileErrors.Text("write", _part, problem));
        }
    }

    private async ValueTask WriteAsync(
        BackupFileWriter writer, ReadOnlyMemory<byte> piece, CancellationToken limit)
    {
        try
        {
            await writer.AppendAsync(piece, limit);
        }
        catch (IOException problem)
        {
            throw Failed(FileErrors.Text("write", _part, problem));
        }
    }

    private async Task CompleteAsync(BackupFileWriter writer, IDiskFile file)
    {
        byte[] found;
        byte[] expected;
        try
        {
            // The member may have announced more bytes than it sent.
            if (file.Length > writer.Length)
            {
                file.SetLength(writer.Length);
            }

            var sum = await writer.CompleteAsync();
            Invariant.Check(sum is not null);
            (found, expected) = sum.Value;
        }
        catch (IOException problem)
        {
            throw Failed(FileErrors.Text("sync", _part, problem));
        }

        if (writer.Length % PageBytes != BackupFileWriter.TrailerBytes)
        {
            throw Failed($"sha256 checksum not found [bytes: {writer.Length}]");
        }

        if (!found.AsSpan().SequenceEqual(expected))
        {
            throw Failed(HashMismatch.Text(expected, found));
        }
    }

    private void Rename()
    {
        try
        {
            disk.Rename(_part, path);
            _isMade = false;
            disk.SyncDirectory(
                path.LastIndexOfAny(['/', Path.DirectorySeparatorChar]) is >= 0 and var end ? path[..(end + 1)] : ".");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw Failed($"could not rename {_part} to {path} (rename {_part} {path}: {RenameReason(problem)})");
        }

        Log("snapshot/v3_snapshot.go:97", "saved", fields => fields.Name("path").String(path));
    }

    private string RenameReason(Exception problem) =>
        disk.DirectoryExists(path) ? "file exists" : FileErrors.Reason(path, problem);

    private void Remove()
    {
        try
        {
            if (_isMade)
            {
                disk.DeleteFile(_part);
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // Ignore this, because the download error is the one to report.
        }
    }

    private void Log(string caller, string message, Action<GoJsonWriter>? fields) =>
        console.WriteErrorLine(LogLine.Json(
            DateTimeOffset.Now, "info", fields is null ? "client" : "", caller, message, fields));

    // Formatted like Go's humanize package.
    private static string Ago(TimeSpan time) => time.TotalSeconds switch
    {
        < 1 => "now",
        < 2 => "1 second ago",
        < 60 => $"{(int)time.TotalSeconds} seconds ago",
        < 120 => "1 minute ago",
        < 3600 => $"{(int)time.TotalMinutes} minutes ago",
        < 7200 => "1 hour ago",
        _ => $"{(int)time.TotalHours} hours ago",
    };

    private static ExitException Failed(string text) => new(ExitCodes.Interrupted, text);
}

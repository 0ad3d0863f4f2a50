using Netcd.Disk;
using Netcd.Offline.Backups;
using Netcd.Offline.Continuous;
using Netcd.Offline.Observing;
using Netcd.Offline.Reading;
using Netcd.Offline.Salvaging.Guessing;
using Netcd.Offline.Salvaging.Remains;
using Netcd.State.Directory.Files;
using Netcd.State.Machine;
using Netcd.State.Machine.Requests;
using Netcd.Store.Storage;

namespace Netcd.Offline.Salvaging;

/// <summary>
/// Makes a snapshot from the files of a damaged member, which it only reads. docs/formats/salvage.md has the rules.
/// </summary>
public sealed class MemberSalvage(OfflineTools tools, SalvageOptions options)
{
    /// <summary>The list of uncertain keys has the snapshot's name with this ending.</summary>
    public const string ListSuffix = ".uncertain";

    private const int HashedBytes = 1 << 20;

    private readonly IDisk _disk = tools.Disk;

    // A backend deletes temporary files beside it, so the new database gets a folder of its own.
    private string Stage => options.Output + ".part";

    /// <exception cref="OfflineException">Nothing was written.</exception>
    /// <exception cref="IOException">A file cannot be opened, or the snapshot cannot be written.</exception>
    public SalvageReport Run(CancellationToken cancellation)
    {
        var work = new SalvageWork(tools, cancellation);
        using var remains = new MemberRemains(work, options);
        CheckOutput(remains.Layout);
        remains.Read();
        var choice = new StateChoice(work, remains);
        _disk.CreateDirectory(Stage);
        try
        {
            SalvageReport? report;
            while ((report = TryBuild(work, remains, choice.Next())) is null)
            {
                _disk.DeleteFile($"{Stage}/db");
            }

            // A salvage takes long enough for another command to choose the same name.
            RequireFree(options.Output, options.Output + ListSuffix);
            if (report.UncertainFile is { } list)
            {
                _disk.Rename($"{Stage}/list", list);
            }

            _disk.Rename($"{Stage}/db", options.Output);
            _disk.SyncDirectory(Path.GetDirectoryName(options.Output) ?? "/");
            return report;
        }
        catch (Exception problem) when (problem is MemberStartException or UnsupportedEntryException)
        {
            throw new OfflineException(problem.Message, problem);
        }
        catch (BackendFailedException failed) when (failed.InnerException is IOException cause)
        {
            throw new OfflineException(cause.Message, failed);
        }
        finally
        {
            _disk.DeleteDirectory(Stage);
        }
    }

    private void CheckOutput(DataLayout layout)
    {
        var folder = Path.GetDirectoryName(options.Output) ?? "/";
        DataDirectory.Require(_disk, folder);
        string[] own = [layout.Member, layout.Wal];
        if (own.Any(path => $"{options.Output}/".StartsWith($"{path}/", SystemPath.Comparison)))
        {
            throw new OfflineException($"{options.Output} is among the member's files. Write it to a sound disk");
        }

        RequireFree(options.Output, options.Output + ListSuffix, Stage);
    }

    private void RequireFree(params ReadOnlySpan<string> paths)
    {
        foreach (var path in paths)
        {
            if (_disk.FileExists(path) || _disk.DirectoryExists(path))
            {
                throw new OfflineException($"{path} exists. Choose another name for the snapshot, or delete that");
            }
        }
    }

    // Returns null if the result shows that the log does not continue this state.
    private SalvageReport? TryBuild(SalvageWork work, MemberRemains remains, FoundState state)
    {
        var (notes, copy) = (new SalvageNotes(), new StateCopy(work, remains, state));
        copy.Write($"{Stage}/db");
        if (state.Pages is null && copy.Filled == 0 && remains.Log.Runs.Count == 0)
        {
            throw new OfflineException($"nothing can be read in {remains.Layout.Root}");
        }

        SalvageFindings.AddBeforeReplay(remains, copy, notes);
        SalvageReport report;
        long length;
        using (var store = new SalvagedStore(work, remains, $"{Stage}/db"))
        {
            var replay = new SalvageReplay(work, remains, copy, store);
            replay.Run(notes);
            if (!replay.Compare(notes))
            {
                return null;
            }

            SalvageFindings.AddAfterReplay(remains, copy, replay, notes);
            if (notes.Verdict != SalvageVerdict.Exact)
            {
                var lacksEntries = replay.MayLackEntries || replay.Guess is { Leases.HasLostEntries: true };
                new AuthGuard(remains, copy, store.Parts, notes).Run(work, lacksEntries, options.MayDisableAuth);
            }

            var members = store.Parts.Cluster.Members;
            var self = members.Where(member => member.Id == remains.Self || (remains.Self.IsNone && members.Count == 1))
                .Concat(remains.FindSelf()).FirstOrDefault();
            report = Describe(work, remains, store, replay, notes) with
            {
                Source = state.Name,
                Self = self is null ? null : StoredFacts.Listed([self])[0],
                Others = members.Count(member => member.Id != self?.Id),
            };
            length = store.Finish(self);
        }

        AppendHash(work, $"{Stage}/db", length);
        return report;
    }

    private SalvageReport Describe(
        SalvageWork work, MemberRemains remains, SalvagedStore store, SalvageReplay replay, SalvageNotes notes)
    {
        var parts = store.Parts;
        var revision = parts.Store.CurrentRevision;
        var highest = remains.States
            .Select(static state => Math.Max(state.Buckets.LastCompaction, state.Surveyed?.Last.Main ?? 0))
            .Append(revision).Append(replay.Guess?.Keys.SeenRevision ?? 0).Max();
        var report = new SalvageReport
        {
            Verdict = notes.Verdict,
            Source = "",
            ReplayedEntries = replay.Entries,
            LastEntry = remains.Last.Value,
            Revision = revision,
            Keys = parts.Store.KeyCount,
            Leases = parts.Lessor.Count,
            HasAuthentication = parts.Auth.State.IsEnabled,
            Bump = PointRestore.UsualBump(highest, revision),
            Damage = notes.Damage,
            Losses = notes.Losses,
            Unverified = notes.Unverified,
        };
        if (replay.Guess is not { } guess)
        {
            return report;
        }

        using var file = _disk.Open($"{Stage}/list", DiskOpenMode.Create);
        var keys = new UncertainKeys(file);
        keys.Write(work, parts.Store, guess);
        store.DropHistory();
        return report with
        {
            Uncertain = keys.Counts,
            Examples = keys.Examples,
            UncertainFile = keys.Counts.Count == 0 ? null : options.Output + ListSuffix,
        };
    }

    private void AppendHash(SalvageWork work, string path, long length)
    {
        using var file = _disk.Open(path, DiskOpenMode.ReadWrite);
        file.SetLength(length);
        file.BeginSync(0, length);
        using var hash = new TrailingHash(0);
        var buffer = new byte[HashedBytes];
        for (var offset = 0L; offset < length; offset += HashedBytes)
        {
            hash.Append(buffer.AsSpan(0, file.Read(offset, buffer)));
            work.Report("computing the hash", offset + HashedBytes, length);
        }

        file.Write(length, hash.Finish().Hash);
        file.SyncData();
    }
}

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

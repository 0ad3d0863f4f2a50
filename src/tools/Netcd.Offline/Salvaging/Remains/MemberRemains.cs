using Netcd.Base;
using Netcd.Bbolt.Salvage;
using Netcd.Disk;
using Netcd.Offline.Backups;
using Netcd.Offline.Reading;
using Netcd.State.Directory.Files;
using Netcd.State.Machine;
using Netcd.State.Machine.Membership;
using Netcd.Store.Checksums;
using Netcd.Store.Schema;
using Netcd.Wal;
using Netcd.Wal.Salvage;
using Netcd.Wal.Segments;
using Netcd.Wal.Snapshots;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>
/// What is left of a member: its log, and the states in its databases and in a backup. It keeps the files open for
/// reading, and holds a lock, so that no member starts on them.
/// </summary>
internal sealed class MemberRemains(SalvageWork work, SalvageOptions options) : IDisposable
{
    // Roots without a meta page that are tried.
    private const int SearchedRootsMax = 2;
    private const string NewestName = "the database";

    private readonly IDisk _disk = work.Tools.Disk;
    private readonly List<ZeroFilledFile> _files = [];
    private StoreSource? _backup;

    internal DataLayout Layout { get; } = new(options.DataDirectory, options.WalDirectory);

    internal DamagedLog Log { get; private set; } = new([], LogIndex.Zero);

    internal DamageMark Mark { get; private set; } = DamageMark.None;

    /// <summary>Null if the mark lists every entry that the member has refused.</summary>
    internal ForgottenRefusals? Forgotten { get; private set; }

    /// <summary>The member's database if its last commit cannot be read, so that only its pages tell of that.</summary>
    internal DamagedPages? WithoutLastCommit { get; private set; }

    /// <summary>None if the log does not tell.</summary>
    internal MemberId Self { get; private set; }

    /// <summary>The states, with the member's own first, and of those the newer first.</summary>
    internal List<FoundState> States { get; } = [];

    /// <summary>The files that may have copies of lost records.</summary>
    internal List<DamagedPages> Databases { get; } = [];

    /// <summary>The last entry that any file tells of.</summary>
    internal LogIndex Last => States
        .Where(static state => !state.Buckets.Damaged.Contains(BucketId.Meta)
            && (state.IsOwn || state.Doubts.Count == 0))
        .Select(static state => state.Index).Append(Log.Last).Max();

    /// <summary>Why the backup may be of another history; null if it is not, or there is none.</summary>
    internal string? BackupDoubt { get; private set; }

    /// <summary>Whether a database is ahead of the log by an index that seems to be wrong.</summary>
    internal bool HasOddIndex { get; private set; }

    /// <summary>What is wrong with the files, apart from the records of the states.</summary>
    internal List<string> Problems { get; } = [];

    internal IEnumerable<string> ReadFailures => _files.Select(static file => file.Failure).OfType<string>();

    private bool HasSoundEnd => Log is { Runs.Count: > 0, OddEnd: null, IsEndLost: false };

    /// <exception cref="OfflineException">This is no data directory, or it is in use.</exception>
    internal void Read()
    {
        if (!_disk.DirectoryExists(Layout.Snapshots) && !WriteAheadLog.Exists(_disk, Layout.Wal))
        {
            throw new OfflineException($"{Layout.Root} is not a data directory: it has no member/snap, and no log");
        }

        if (_disk.DirectoryExists(Layout.RecoveryBarrier))
        {
            throw new OfflineException(
                $"{UnfinishedRecovery.Reason} in {Layout.Root}: run etcdutl recover again, or salvage the copy that it "
                + "has made in that directory");
        }

        var database = _disk.FileExists(Layout.Database) ? Open(_disk, Layout.Database) : null;
        if (database?.TryLock(DiskLock.SharedFlock) == false)
        {
            throw new OfflineException($"{Layout.Root} is in use: stop the member first") { IsLocked = true };
        }

        Mark = ReadMark();
        ReadLog();
        AddOwn(database);
        foreach (var name in SnapshotFolder().Where(static name => name.EndsWith(".snap.db") || name == "db.fetched"))
        {
            var pages = new DamagedPages(Open(_disk, $"{Layout.Snapshots}/{name}"));
            Databases.Add(pages);
            States.AddRange(pages.Roots.Take(1).SelectMany(
                root => StateOf($"the received snapshot {name}", pages, root, isOwn: false)));
        }

        AddBackup();
        if (Log.BeginsEmpty)
        {
            States.Add(FoundState.Empty());
        }

        if (Mark.IsLost)
        {
            Problems.Add($"{Layout.DamageMark.Path} cannot be read");
            Forgotten = new(new LogIndex(1), Last);
        }
        else if (ForgottenRefusals.Read(_disk, Layout) is { } range && range.First <= Last)
        {
            // A range that begins after the log is left over from an earlier log.
            Forgotten = range;
        }
    }

    /// <summary>Whether a replay onto a state may carry out entries that the member has refused.</summary>
    internal bool PrecedesRefusals(FoundState state) => state.Index < Forgotten?.Last;

    /// <summary>Returns the member as its snapshot files list it, newest first.</summary>
    internal IEnumerable<ClusterMember> FindSelf() => SnapshotFolder().Where(static name => name.EndsWith(".snap"))
        .Reverse().SelectMany(MembersIn).Where(member => member.Id == Self);

    public void Dispose()
    {
        _files.ForEach(static file => file.Dispose());
        _backup?.Dispose();
    }

    private static FoundState[] StateOf(
        string name, DamagedPages pages, FoundRoot root, bool isOwn, bool hasHash = false)
    {
        var seal = Seal.Decode(root.Note);
        var buckets = SmallBuckets.Read(pages, root, seal);
        return buckets.Index is { Value: > 0 } index
            ? [new FoundState(name, pages, buckets, index) { Seal = seal, IsOwn = isOwn, HasHash = hasHash }]
            : [];
    }

    private IReadOnlyList<string> SnapshotFolder() =>
        _disk.DirectoryExists(Layout.Snapshots) ? _disk.List(Layout.Snapshots) : [];

    private ZeroFilledFile Open(IDisk disk, string path)
    {
        _files.Add(new ZeroFilledFile(disk.Open(path, DiskOpenMode.Read)));
        return _files[^1];
    }

    private IReadOnlyCollection<ClusterMember> MembersIn(string name)
    {
        try
        {
            var file = Open(_disk, $"{Layout.Snapshots}/{name}");
            var bytes = new byte[Math.Min(file.Length, Array.MaxLength)];
            file.Read(0, bytes);
            return V2Tree.Read(SnapshotFileCodec.Decode(name, bytes).Data, name).Members;
        }
        catch (CorruptionException)
        {
            return [];
        }
    }

    private DamageMark ReadMark()
    {
        try
        {
            return DamageMark.Read(_disk, Layout);
        }
        catch (IOException)
        {
            return DamageMark.Lost(Layout);
        }
    }

    private void ReadLog()
    {
        var salvage = new LogSalvage();
        var names = _disk.DirectoryExists(Layout.Wal) ? SegmentList.All(_disk, Layout.Wal) : [];
        var segments = names.ConvertAll(name => Open(_disk, $"{Layout.Wal}/{name}"));
        var (done, total) = (0L, segments.Sum(static file => file.Length));
        for (var i = 0; i < names.Count; i++)
        {
            salvage.Add(names[i], segments[i], isLast: i == names.Count - 1);
            work.Report("reading the log", done += segments[i].Length, total);
        }

        foreach (var name in SnapshotFolder().Where(static name => SegmentName.HasForm(name, ".snap")))
        {
            var numbers = name[..^".snap".Length].Split('-').Select(static part => Convert.ToUInt64(part, 16)).ToList();
            salvage.AddSnapshotFile(new Term(numbers[0]), new LogIndex(numbers[1]));
        }

        Log = salvage.Finish();
        if (segments is [.., { Failure: not null }])
        {
            Log = Log with { OddEnd = "a part of its last file cannot be read" };
        }
        else if (_disk.FileExists(Layout.LossMark.Path))
        {
            Log = Log with { OddEnd = "the member has cut damage off its end" };
        }

        Problems.AddRange(names.Count == 0 ? [$"there is no log in {Layout.Wal}"] : Log.Problems);
        Self = Log.Metadata.IsEmpty ? default : WalMetadata.Decode(Log.Metadata.Span, Layout.Wal).MemberId;
    }

    private void AddOwn(ZeroFilledFile? file)
    {
        if (file is null)
        {
            Problems.Add($"{Layout.Database} is missing");
            return;
        }

        var pages = new DamagedPages(file);
        Databases.Add(pages);
        if (pages.Roots.Count < 2)
        {
            Problems.Add($"{file.Path}: {(pages.Roots.Count == 0 ? "both meta pages are" : "a meta page is")} damaged");
        }

        // Right after a restore, the older meta page has the old cluster's state, with a higher index.
        foreach (var root in pages.Roots)
        {
            var name = root == pages.Roots[0] ? NewestName : "the database's previous commit";
            var found = StateOf(name, pages, root, isOwn: true);
            if (found is [] && root == pages.Roots[0])
            {
                Problems.Add($"{file.Path}: its root cannot be used");
            }

            var newer = States.Find(static state => !state.Buckets.Damaged.Contains(BucketId.Meta));
            States.AddRange(found.Where(state => newer is null || state.Index <= newer.Index));
        }

        // A damaged meta page may have been the newer one, so the last commit is known only if both are sound.
        WithoutLastCommit = pages.Roots.Count < 2 || States is not [{ Name: NewestName } newest, ..]
            || newest.Buckets.Damaged.Contains(BucketId.Meta) ? pages : null;
        if (States.Count == 0 || (WithoutLastCommit is not null && Log.BeginsEmpty))
        {
            // After a restore, a root that is ahead of the log may be the old cluster's.
            var found = LeafSearch.FindRoots(work, pages)
                .SelectMany(root => StateOf("a state in the database's pages", pages, root, isOwn: true))
                .Where(state => Log.Runs.Count == 0
                    || (state.Index > Log.Last ? Log.BeginsEmpty : States.Count == 0 && FitsTerm(state)))
                .Where(state => !States.Exists(known => known.Index >= state.Index))
                .OrderByDescending(static state => state.Index).Take(SearchedRootsMax).ToList();
            States.InsertRange(0, found);
        }

        foreach (var state in States)
        {
            if (state.Seal is null && state.Index > Log.Last && HasSoundEnd
                && new PutComparison(work, Log, state).LogHasMore)
            {
                state.Buckets.Damaged.Add(BucketId.Meta);
                HasOddIndex = true;
            }

            if (!FitsTerm(state))
            {
                state.Doubts.Add("The database's term differs from that in the log.");
            }

            if (Mark.IsQuarantined)
            {
                state.Doubts.Add($"The member was in quarantine: {Mark.Database}.");
            }
        }
    }

    private bool FitsTerm(FoundState state) =>
        state.Buckets.Term.Value == 0 || Log.TermAt(state.Index) is not { } term || term == state.Buckets.Term;

    private void AddBackup()
    {
        if (options.Backup is not { } path)
        {
            return;
        }

        _backup = new StoreSource(path, options.BackupFiles);
        _backup.Unpack(work.Tools with { Progress = work.Report });
        DataFile.Require(_backup.Disk, _backup.Database);
        var pages = new DamagedPages(Open(_backup.Disk, _backup.Database));
        var hasHash = BackupChecksum.IsIn(pages.File.Length);
        if (BackupChecksum.FindMismatch(_backup.Disk, _backup.Database) is not null)
        {
            Problems.Add($"{path} does not match the hash at its end");
            hasHash = false;
        }

        if (pages.Roots.SelectMany(root => StateOf("the backup", pages, root, isOwn: false, hasHash)).FirstOrDefault()
            is not { } state)
        {
            throw new OfflineException($"{path} is not a snapshot of etcd, or too damaged to be of use");
        }

        var puts = new PutComparison(work, Log, state);
        var isAhead = state.Index > Last && (HasSoundEnd || (Log.Runs is [{ First.Value: 1 }, ..] && !Log.BeginsEmpty));
        if (!FitsTerm(state) || (!Self.IsNone && !state.Buckets.Lists(Self)) || isAhead
            || (puts.Contradict && state.Index <= Log.LastReadable))
        {
            throw new OfflineException(
                $"this log does not continue {path}: that is of another cluster, from before a restore, or newer than "
                + "the member's files. Name another backup, or none");
        }

        if (!puts.Agree || state.Index > Last)
        {
            BackupDoubt = "The log does not prove that it continues the backup.";
            state.Doubts.Add(BackupDoubt);
        }

        States.Add(state);
        Databases.Add(pages);
    }
}

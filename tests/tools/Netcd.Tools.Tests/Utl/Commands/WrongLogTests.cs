using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline.Reading;
using Netcd.Proto.EtcdServer;
using Netcd.State.Directory.Files;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.Store.Schema;
using Netcd.Utl.Tests.Support;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Utl.Tests.Commands;

/// <summary>A member's log has moved to another disk, and <c>recover</c> is given the old copy, or somebody else's log.</summary>
public sealed class WrongLogTests : IDisposable
{
    private const string Behind = "is older than the database";

    private readonly WorkFiles _files = new();

    // The lost member's port, which refuses connections.
    private readonly Socket _lost = new(SocketType.Stream, ProtocolType.Tcp);

    public WrongLogTests() => _lost.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    private string Data => _files.Path("a");

    private DataLayout Moved => new(Data, _files.Path("fast"));

    public void Dispose()
    {
        _lost.Dispose();
        _files.Dispose();
    }

    [Theory]
    [InlineData(false, 1, false)]
    [InlineData(true, 2, false)]
    [InlineData(true, 1, true)]
    public async Task An_old_copy_is_refused_and_the_printed_command_recovers_all_writes(bool isOfGo, ulong term, bool hasSnapshot)
    {
        await MoveLogAndWriteAsync(isOfGo, term);
        if (hasSnapshot)
        {
            SaveSnapshots(4);
        }

        var refusal = await RefusedAsync(Behind);

        Assert.False(Directory.Exists($"{Data}/before-recover-1"));
        var run = await PasteAsync(refusal, "etcdutl recover", ("DIR", Moved.Wal), "--yes");
        Assert.Contains("with all writes up to revision 273", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_the_real_log_the_printed_command_keeps_the_writes_of_the_database(bool isOfGo)
    {
        await MoveLogAndWriteAsync(isOfGo, term: 2);
        Directory.Delete(Moved.Wal, recursive: true);

        await RestoresAsync(await RefusedAsync(Behind));
    }

    [Fact]
    public async Task A_database_of_Go_etcd_may_be_ahead_after_a_crash_which_gives_a_warning()
    {
        await MoveLogAndWriteAsync(isOfGo: true, term: 1);

        var plan = await Tool.RunAsync("recover", $"--data-dir={Data}");
        var run = await Tool.RunAsync("recover", $"--data-dir={Data}", "--yes");

        Assert.Contains("--wal-dir", plan.Error, StringComparison.Ordinal);
        Assert.True(run.Code == 0, run.Error);
        Assert.Contains("with all writes up to revision 272", run.Output, StringComparison.Ordinal);
        Assert.Contains("--undo", run.Error, StringComparison.Ordinal);
        Assert.Equal(0, (await Tool.RunAsync("recover", $"--data-dir={Data}", "--yes", "--undo")).Code);
        var printed = run.Error[run.Error.LastIndexOf("etcdutl recover", StringComparison.Ordinal)..];
        var again = await PasteAsync(printed, "etcdutl recover", ("DIR", Moved.Wal), "--yes");
        Assert.Contains("with all writes up to revision 273", again.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_marked_loss_is_recovered_also_from_the_kept_copy()
    {
        await MoveLogAndWriteAsync(isOfGo: false, term: 2);
        await File.WriteAllBytesAsync($"{Data}/member/lost-entries", []);

        foreach (var directory in new[] { Data, $"{Data}/before-recover-1" })
        {
            var run = await Tool.RunAsync("recover", $"--data-dir={directory}", "--yes");
            Assert.True(run.Code == 0, run.Error);
            Assert.Contains("may be missing", run.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_running_member_is_reported()
    {
        await MoveLogAndWriteAsync(isOfGo: true, term: 2);
        using var held = RealDisk.Instance.Open(Moved.Database, DiskOpenMode.ReadWrite);
        Assert.True(held.TryLock(DiskLock.Flock));

        var run = await Tool.RunAsync("recover", $"--data-dir={Data}", "--report");

        Assert.True(run.Code == 0, run.Error);
    }

    [Theory]
    [InlineData("a", "events", "of another cluster")]
    [InlineData("b", "main", "of another member")]
    public async Task The_log_of_somebody_else_is_refused(string name, string token, string reason)
    {
        await MoveLogAndWriteAsync(isOfGo: false, term: 2);
        var other = await RestoreAsync(name, token, "other");
        Append(other.Wal, term: 2, "1", "2", "3", "4", "5");

        var refusal = await RefusedAsync(reason, $"--wal-dir={other.Wal}");

        await RestoresAsync(refusal);
        var run = await PasteAsync(refusal, "etcdutl recover", ("DIR", Moved.Wal), "--yes");
        Assert.Contains("with all writes up to revision 273", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_log_that_records_none_of_the_snapshots_is_of_another_member()
    {
        await MoveLogAndWriteAsync(isOfGo: false, term: 2);
        Directory.Delete(Moved.DefaultWal, recursive: true);
        SaveSnapshots(3, 4);
        var other = await RestoreAsync("b", "main", "other");
        Append(other.Wal, term: 2, "1", "2", "3", "4");

        await RefusedAsync("of another member", $"--wal-dir={other.Wal}");

        Assert.Equal(0, (await Tool.RunAsync("recover", $"--data-dir={Data}", $"--wal-dir={Moved.Wal}", "--report")).Code);
    }

    [Fact]
    public async Task A_reader_does_not_apply_the_entries_of_another_cluster()
    {
        _ = await RestoreAsync("a", "main", "a");
        var other = await RestoreAsync("a", "events", "other");
        Append(other.Wal, term: 2, "1");

        var problem = Assert.Throws<Inspect.Reading.StoreReadException>(() => FileReader.Open(
            new Offline.OfflineTools(RealDisk.Instance), Data, new StoreFileOptions { WalDirectory = other.Wal }));

        Assert.Contains("of another cluster", problem.Message, StringComparison.Ordinal);
    }

    // Runs the line of a message that begins with a command, with a path for its placeholder.
    private static async Task<(int Code, string Output, string Error)> PasteAsync(
        string message, string command, (string Word, string Path) blank, params string[] more)
    {
        var words = Assert.Single(message.Split('\n', StringSplitOptions.TrimEntries), line => line.StartsWith(command, StringComparison.Ordinal));
        var run = await Tool.RunAsync([.. words.Replace($"={blank.Word}", $"={blank.Path}", StringComparison.Ordinal).Split(' ')[1..], .. more]);
        Assert.True(run.Code == 0, run.Error);
        return run;
    }

    private static void Append(string wal, ulong term, params string[] keys)
    {
        var start = WriteAheadLog.ValidSnapshots(RealDisk.Instance, wal)[^1];
        using var log = WriteAheadLog.Open(RealDisk.Instance, wal, start, out var content);
        var next = start.Index.Value + (ulong)content.Entries.Count + 1;
        var entries = Array.ConvertAll(keys, key => new Entry(
            new Term(term),
            new LogIndex(next++),
            EntryType.Normal,
            InternalRequestEncoder.Encode(
                InternalRequestKind.Put, new PutRequest { Key = ByteString.CopyFromUtf8(key) }.ToByteArray(), id: 1, userName: default, authRevision: 0)));
        log.Append(new HardState(new Term(term), content.State.Vote, entries[^1].Index), entries);
        log.Persist();
    }

    private async Task<DataLayout> RestoreAsync(string name, string token, string folder)
    {
        var (a, b) = ("http://127.0.0.1:21001", $"http://127.0.0.1:{((IPEndPoint)_lost.LocalEndPoint!).Port}");
        var backup = _files.KubeRegistry();
        var run = await Tool.RunAsync(
            "snapshot", "restore", backup, $"--data-dir={_files.Path(folder)}", $"--name={name}", $"--initial-cluster=a={a},b={b}",
            $"--initial-advertise-peer-urls={(name == "a" ? a : b)}", $"--initial-cluster-token={token}");
        Assert.True(run.Code == 0, run.Error);
        File.Delete(backup);
        return new DataLayout(_files.Path(folder), null);
    }

    // The old log ends at entry 2, the database at entry 5 with revision 272, and the real log at entry 6.
    private async Task MoveLogAndWriteAsync(bool isOfGo, ulong term)
    {
        var old = await RestoreAsync("a", "main", "a");
        Directory.CreateDirectory(Moved.Wal);
        Array.ForEach(Directory.GetFiles(old.Wal, "*.wal"), path => File.Copy(path, $"{Moved.Wal}/{Path.GetFileName(path)}"));
        Append(Moved.Wal, term, "1", "2", "3");
        StoppedMember.CatchUp(RealDisk.Instance, Moved, withUncommitted: true, out _).Backend.Dispose();
        Append(Moved.Wal, term, "4");
        if (isOfGo)
        {
            // Like every commit of Go etcd, this one erases the seal.
            using var database = BboltDatabase.Open(RealDisk.Instance, Moved.Database, new BboltOptions());
            using var transaction = database.BeginWrite();
            transaction.Commit();
        }
    }

    private void SaveSnapshots(params ulong[] indexes)
    {
        var database = DatabaseOutline.Read(RealDisk.Instance, Moved.Database)!;
        var start = WriteAheadLog.ValidSnapshots(RealDisk.Instance, Moved.Wal)[^1];
        using var log = WriteAheadLog.Open(RealDisk.Instance, Moved.Wal, start, out _);
        foreach (var index in indexes)
        {
            var metadata = new SnapshotMetadata(new LogIndex(index), database.ConsistentTerm, start.ConfState!);
            new SnapshotDirectory(RealDisk.Instance, Moved.Snapshots).Save(new Snapshot(metadata, V2Tree.Write(MembershipStore.Read(database))));
            log.SaveSnapshot(new WalSnapshot(metadata.Index, metadata.Term, metadata.ConfState));
        }

        log.Persist();
    }

    private async Task<string> RefusedAsync(string reason, params string[] flags)
    {
        var report = await Tool.RunAsync(["recover", $"--data-dir={Data}", "--report", .. flags]);
        var run = await Tool.RunAsync(["recover", $"--data-dir={Data}", "--yes", .. flags]);
        Assert.True((report.Code, run.Code) == (1, 1), run.Output + run.Error);
        Assert.Contains(reason, run.Error, StringComparison.Ordinal);
        return run.Error;
    }

    private async Task RestoresAsync(string refusal)
    {
        _ = await PasteAsync(refusal, "etcdutl restore", ("NEW", _files.Path("new")));
        await using var reader = FileReader.Open(new Offline.OfflineTools(RealDisk.Instance), _files.Path("new"), new StoreFileOptions());
        var keys = await reader.ReadKeysAsync(Inspect.Reading.KeySpan.Prefix("3"u8.ToArray()), 0, false, default).ToListAsync();
        Assert.Single(keys);
    }
}

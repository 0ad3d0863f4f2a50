using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline.Backups;
using Netcd.Offline.Reading;
using Netcd.Offline.Recovering;
using Netcd.Offline.Tests.Support;
using Netcd.Store.Schema;
using Netcd.TestKit;
using Netcd.Wal;

namespace Netcd.Offline.Tests.Backups;

public sealed class RaisedTermTests : IDisposable
{
    private const ulong Start = 1_800_000_000_000;
    private const ulong Elections = 50;

    private readonly OfflineFixture _files = new();
    private readonly ManualTime _time = new();
    private int _directories;

    public RaisedTermTests() => _time.Advance(TimeSpan.FromMilliseconds(Start));

    private OfflineTools Tools => _files.Tools with { Time = _time };

    private bool HasWarned => _files.Log.Lines.Any(line => line.Contains("may fall", StringComparison.Ordinal));

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("snapshot restore")]
    [InlineData("restore")]
    [InlineData("recover")]
    public async Task Each_restore_is_above_the_elections_after_the_one_before(string command)
    {
        var old = Backup(term: 7);
        var highest = 7UL;

        // The same backup twice, one of a restored cluster twice, and the first one again.
        for (var round = 0; round < 5; round++)
        {
            var data = await RunAsync(command, round is 2 or 3 ? Backup(Start + Elections) : old);
            var term = Log(data).State.Term.Value;
            Assert.True(term > highest, $"round {round}: term {term} after {highest}");
            highest = term + Elections;
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.False(HasWarned);
    }

    [Fact]
    public async Task Members_that_are_restored_at_different_times_have_equal_logs()
    {
        var backup = Backup(term: 7);
        var early = await RunAsync("snapshot restore", backup);
        _time.Advance(TimeSpan.FromDays(1));
        var late = await RunAsync("snapshot restore", backup);

        Assert.Equal(new HardState(new Term(Start), MemberId.None, new LogIndex(2)), Log(early).State);
        Assert.True(Log(late).State.Term.Value > Start);
        Assert.All([early, late], data =>
        {
            Assert.Equal([1UL, 1UL], Log(data).Entries.Select(entry => entry.Term.Value));
            Assert.True(File.Exists($"{data}/member/snap/0000000000000001-0000000000000002.snap"));
        });
    }

    [Fact]
    public async Task A_clock_behind_the_backup_gives_a_higher_term_and_a_warning()
    {
        var data = await RunAsync("snapshot restore", Backup(Start * 2));

        Assert.True(Log(data).State.Term.Value > (Start * 2) + Elections);
        Assert.True(HasWarned);
    }

    [Fact]
    public async Task A_term_that_would_overflow_is_refused()
    {
        var refused = await Assert.ThrowsAsync<OfflineException>(() => RunAsync("restore", Backup(ulong.MaxValue)));

        Assert.Contains("--bump-revision=0", refused.Message, StringComparison.Ordinal);
    }

    private static WalContent Log(string data) => WriteAheadLog.Read(
        RealDisk.Instance, $"{data}/member/wal", File.Exists($"{data}/before-recover-1/member/snap/db")
            ? WriteAheadLog.ValidSnapshots(RealDisk.Instance, $"{data}/member/wal")[^1]
            : WalSnapshot.Start);

    private string Backup(ulong term)
    {
        var path = _files.Path($"backup{_directories++}");
        File.WriteAllBytes(path, File.ReadAllBytes(_files.KubeRegistry())[..^32]);
        using var database = BboltDatabase.Open(RealDisk.Instance, path, new BboltOptions());
        using var transaction = database.BeginWrite();
        var number = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(number, term);
        transaction.CreateBucket("meta"u8).Put(MetaBucket.TermKey, number);
        transaction.Commit();
        return path;
    }

    private async Task<string> RunAsync(string command, string backup)
    {
        var options = new RestoreOptions
        {
            BackupPath = backup,
            DataDirectory = _files.Path($"data{_directories++}"),
            InitialCluster = "default=http://localhost:2380,b=http://127.0.0.2:2380",
            SkipHashCheck = true,
            BumpRevision = command == "recover" ? 0UL : 1000,
        };
        await (command == "restore"
            ? new FileRestore(Tools, options, new StoreFileOptions()).RunAsync(_ => 1000, CancellationToken.None)
            : new BackupRestore(Tools, options).RunAsync(CancellationToken.None));
        if (command == "recover")
        {
            new MemberRecovery(Tools, options.DataDirectory, null).Run(new MemberId(5), CancellationToken.None);
        }

        return options.DataDirectory;
    }
}

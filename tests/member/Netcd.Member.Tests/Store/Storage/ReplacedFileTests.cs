using Netcd.Base;
using Netcd.Disk;
using Netcd.Disk.Background;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.Store.Storage;
using Netcd.TestKit;

namespace Netcd.Store.Tests;

/// <summary>What happens to the old file after a defragmentation, on the real disk.</summary>
public sealed class ReplacedFileTests : IDisposable
{
    private const int Values = 13;
    private const int ValueBytes = 1 << 20;

    private readonly TemporaryDirectory _directory = new();
    private readonly ObservedDisk _disk = new();
    private readonly SimScheduler _scheduler = new(new Prng(1));
    private readonly Backend _backend;
    private readonly MvccStore _store;

    public ReplacedFileTests()
    {
        var process = new SimProcess(_scheduler, "store");
        var options = new BackendOptions { Runtime = process, LogSyncs = new(process.Time) };
        _backend = Backend.Open(_disk, _directory.File("db"), options, failure => Assert.Fail($"{failure}"));
        _store = MvccStore.Open(_backend, lessor: null, new StoreOptions());
        for (var i = 0; i < Values; i++)
        {
            var transaction = _store.BeginWrite();
            transaction.Put([(byte)(i + 1)], TestStore.Bytes(new string('v', ValueBytes)), default);
            transaction.End();
        }

        _backend.Commit();
    }

    public void Dispose()
    {
        _backend.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void It_is_freed_in_steps_after_the_rename_is_durable_while_commits_continue()
    {
        var hash = _backend.Hash();
        List<long> steps = [];
        _disk.Shrinking = bytes =>
        {
            Assert.True(_disk.IsRenameDurable);
            steps.Add(bytes);
            var committer = new Thread(_backend.Commit);
            committer.Start();
            committer.Join();
        };
        DefragmentAndFree();
        Assert.True(steps.Count >= 2);
        Assert.All(steps, bytes => Assert.Equal(DiskPolicy.OrphanStepBytes, bytes));
        Assert.Equal(1, _disk.OpenFiles);
        Assert.Equal(hash, _backend.Hash());
    }

    [Fact]
    public void Damage_in_its_successor_is_reported_under_the_name_of_the_database()
    {
        DefragmentAndFree();
        using (var file = RealDisk.Instance.Open(_directory.File("db"), DiskOpenMode.ReadWrite))
        {
            var metaBytes = 2 * Environment.SystemPageSize;
            file.Write(metaBytes, new byte[file.Length - metaBytes]);
        }

        var damage = Assert.Throws<CorruptionException>(() => _backend.Hash());
        Assert.Contains($"{_directory.File("db")}: page ", damage.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void It_stays_whole_for_a_reader()
    {
        _disk.Shrinking = _ => Assert.Fail("the file is being read");
        Assert.Equal(StoreStatus.Ok, _store.Range(new RangeQuery { Key = [0], RangeEnd = [0] }, out var selection));
        DefragmentAndFree();
        var records = TestStore.Take(selection!);
        Assert.Equal(Values, records.Length);
        Assert.All(records, record => Assert.Equal(ValueBytes, record.Count(letter => letter == 'v')));
        Assert.Equal(1, _disk.OpenFiles);
    }

    [Fact]
    public void A_failure_to_shrink_it_does_not_fail_the_defragmentation()
    {
        var hash = _backend.Hash();
        _disk.Shrinking = _ => throw new IOException("truncate: input/output error");
        DefragmentAndFree();
        Assert.Equal(1, _disk.OpenFiles);
        Assert.Equal(hash, _backend.Hash());
    }

    [Fact]
    public void A_defragmentation_does_not_wait_for_the_steps_and_closing_ends_them()
    {
        var steps = 0;
        _disk.Shrinking = _ => steps++;
        _backend.Defragment();
        Assert.Equal(0, steps);

        Assert.True(_scheduler.RunUntil(() => steps > 0, TimeSpan.FromSeconds(2)));
        _backend.Dispose();
        _scheduler.RunFor(TimeSpan.FromSeconds(2));

        Assert.Equal((1, 0), (steps, _disk.OpenFiles));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_an_automatic_copy_yields_to_a_slow_log(bool isAutomatic)
    {
        var (hash, syncs) = (_backend.Hash(), _backend.Options.LogSyncs);
        syncs.Begin();
        _scheduler.RunFor(TimeSpan.FromMilliseconds(50));
        var finished = _backend.DefragmentAsync(isAutomatic);
        _scheduler.RunFor(TimeSpan.FromMilliseconds(60));
        Assert.Equal(isAutomatic, syncs.Rests > 0);
        Assert.Equal(!isAutomatic, finished.IsCompleted);

        _scheduler.RunFor(TimeSpan.FromSeconds(5));
        await finished;
        Assert.Equal(hash, _backend.Hash());
    }

    [Fact]
    public async Task An_automatic_copy_hurries_if_an_operator_waits_behind_it()
    {
        _backend.Options.LogSyncs.Begin();
        _scheduler.RunFor(TimeSpan.FromMilliseconds(50));
        var both = Task.WhenAll(_backend.DefragmentAsync(isAutomatic: true), _backend.DefragmentAsync());
        _scheduler.RunFor(TimeSpan.FromSeconds(5));
        await both;
        Assert.Equal(0, _backend.Options.LogSyncs.Rests);

        var next = _backend.DefragmentAsync(isAutomatic: true);
        _scheduler.RunFor(TimeSpan.FromSeconds(5));
        await next;
        Assert.NotEqual(0, _backend.Options.LogSyncs.Rests);
    }

    [Theory]
    [InlineData(true,  0L,   true)]
    [InlineData(true,  -1L,  false)]
    [InlineData(true,  null, false)]
    [InlineData(false, 0L,   false)]
    public async Task The_steps_pause_only_on_request_and_while_the_disk_has_room(bool isAutomatic, long? laterSurplus, bool keepsPausing)
    {
        List<double> steps = [];
        _disk.Shrinking = _ =>
        {
            steps.Add(_scheduler.Now.TotalMilliseconds);
            _disk.Room = (1L << 30) + (2 * _backend.SizeBytes) + (steps.Count == 1 ? 0 : laterSurplus);
        };
        var finished = _backend.DefragmentAsync(isAutomatic);
        _scheduler.RunFor(TimeSpan.FromSeconds(5));
        await finished;

        Assert.Equal(isAutomatic ? 400 : 0, steps[1] - steps[0]);
        Assert.Equal(keepsPausing ? 400 : 0, steps[2] - steps[1]);
        Assert.Equal(1, _disk.OpenFiles);
    }

    [Theory]
    [InlineData(true,  false)]
    [InlineData(true,  true)]
    [InlineData(false, false)]
    public async Task The_next_defragmentation_ends_the_pauses_and_frees_it_at_once_only_if_room_is_short(bool hasRoom, bool closes)
    {
        var (steps, hash, first) = (0L, _backend.Hash(), StepsOfFile());
        _disk.Shrinking = _ => steps++;
        var finished = _backend.DefragmentAsync(isAutomatic: true);
        _scheduler.RunFor(TimeSpan.FromMilliseconds(100));
        await finished;

        var second = StepsOfFile();
        _disk.Room = hasRoom ? _disk.Room : 1L << 30;
        _backend.Defragment();
        Assert.Equal((1, hasRoom ? 3 : 2, hash), (steps, _disk.OpenFiles, _backend.Hash()));
        if (closes)
        {
            _backend.Dispose();
            Assert.Equal(0, _disk.OpenFiles);
        }

        _scheduler.RunFor(TimeSpan.FromMilliseconds(400));
        Assert.Equal(closes ? (1, 0) : ((hasRoom ? first : 1) + second, 1), (steps, _disk.OpenFiles));

        long StepsOfFile() => (new FileInfo(_directory.File("db")).Length - 1) / DiskPolicy.OrphanStepBytes;
    }

    private void DefragmentAndFree()
    {
        _backend.Defragment();
        _scheduler.RunFor(TimeSpan.FromSeconds(2));
    }

    private sealed class ObservedDisk : IDisk
    {
        private static readonly RealDisk Real = RealDisk.Instance;

        public Action<long>? Shrinking { get; set; }

        public bool IsRenameDurable { get; private set; }

        public long? Room { get; set; } = 1L << 40;

        public int OpenFiles { get; set; }

        public IDiskFile Open(string path, DiskOpenMode mode)
        {
            OpenFiles++;
            return new ObservedFile(this, Real.Open(path, mode));
        }

        public void Rename(string from, string to)
        {
            IsRenameDurable = false;
            Real.Rename(from, to);
        }

        public void SyncDirectory(string path)
        {
            Real.SyncDirectory(path);
            IsRenameDurable = true;
        }

        public IMappedFile Map(IDiskFile file, long reserveBytes) => Real.Map(((ObservedFile)file).Inner, reserveBytes);

        public bool FileExists(string path) => Real.FileExists(path);

        public bool DirectoryExists(string path) => Real.DirectoryExists(path);

        public long FreeBytes(string directory) => Room ?? throw new IOException("statfs: input/output error");

        public IReadOnlyList<string> List(string directory) => Real.List(directory);

        public void CreateDirectory(string path) => Real.CreateDirectory(path);

        public void DeleteFile(string path) => Real.DeleteFile(path);

        public void DeleteDirectory(string path) => Real.DeleteDirectory(path);
    }

    private sealed class ObservedFile(ObservedDisk disk, IDiskFile file) : IDiskFile
    {
        public IDiskFile Inner => file;

        public string Path => file.Path;

        public long Length => file.Length;

        public bool IsOrphan => file.IsOrphan;

        public void SetLength(long length)
        {
            if (length < Length)
            {
                disk.Shrinking?.Invoke(Length - length);
            }

            file.SetLength(length);
        }

        public void Dispose()
        {
            disk.OpenFiles--;
            file.Dispose();
        }

        public int Read(long offset, Span<byte> buffer) => file.Read(offset, buffer);

        public void Write(long offset, ReadOnlySpan<byte> data) => file.Write(offset, data);

        public void Allocate(long length) => file.Allocate(length);

        public void BeginSync(long offset, long length) => file.BeginSync(offset, length);

        public void SyncData() => file.SyncData();

        public void NoteRename(string path) => file.NoteRename(path);

        public bool TryLock(DiskLock kind) => file.TryLock(kind);

        public void Unlock(DiskLock kind) => file.Unlock(kind);
    }
}

using Netcd.Disk;
using Netcd.TestKit.Disk;

namespace Netcd.Wal.Tests;

public sealed class LogPurgerTests : IDisposable
{
    private const string Wal = "/wal";

    private readonly SimDisk _disk = new() { ReportsOrphans = true };
    private readonly LogPurger _purger;

    public LogPurgerTests()
    {
        _disk.CreateDirectory(Wal);
        _disk.SyncDirectory("/");
        _purger = new LogPurger(_disk, Wal, filesMax: 1);
    }

    private (int Files, long UnfreedMegabytes) State => (_disk.List(Wal).Count, _disk.UnfreedBytes(Wal) >> 20);

    public void Dispose() => _purger.Dispose();

    [Fact]
    public void A_segment_is_freed_step_by_step_before_the_next_is_deleted()
    {
        AddSegments(3);
        List<(int, long)> states = [];
        do
        {
            _purger.Purge(isShortOfSpace: false);
            states.Add(State);
            Assert.Equal(_disk.List(Wal), _disk.ListSynced(Wal));
            _purger.FreeStep();
        }
        while (_purger.IsPurging && states.Count < 20);

        Assert.Equal([(2, 10), (2, 6), (2, 2), (1, 10), (1, 6), (1, 2), (1, 0)], states);
        Assert.False(_purger.IsFreeing);
    }

    [Theory]
    [InlineData(5, 4, 10)]
    [InlineData(6, 5, 0)]
    [InlineData(33, 31, 0)]
    public void Only_a_purge_with_little_to_do_pauses(int segments, int left, long unfreed)
    {
        AddSegments(segments);
        _purger.Purge(isShortOfSpace: false);
        Assert.Equal((left, unfreed), State);
        Assert.True(_purger.IsPurging);
    }

    [Theory]
    [InlineData(3, 1L << 30,       4, 10)]
    [InlineData(5, 1L << 30,       5, 0)]
    [InlineData(3, (1L << 30) - 1, 3, 0)]
    public void A_burst_of_writes_or_a_disk_that_fills_ends_the_pauses(int added, long room, int left, long unfreed)
    {
        AddSegments(2);
        _purger.Purge(isShortOfSpace: false);
        AddSegments(added, first: 2);
        _disk.FreeSpaceBytes = room;
        _purger.Purge(isShortOfSpace: false);
        Assert.Equal((left, unfreed), State);
    }

    [Fact]
    public void A_lack_of_space_frees_everything_at_once()
    {
        AddSegments(4);
        _purger.Purge(isShortOfSpace: false);
        _purger.Purge(isShortOfSpace: true);
        Assert.Equal((1, 0), State);
        Assert.False(_purger.IsPurging || _purger.IsFreeing);
    }

    [Fact]
    public void A_reader_keeps_the_whole_segment()
    {
        AddSegments(2);
        using var reader = _disk.Open($"{Wal}/{_disk.List(Wal)[0]}", DiskOpenMode.Read);
        _purger.Purge(isShortOfSpace: false);
        _purger.FreeStep();
        Assert.Equal(10 << 20, reader.Length);
        Assert.False(_purger.IsFreeing);
    }

    [Fact]
    public void A_step_that_fails_frees_the_rest()
    {
        AddSegments(2);
        _purger.Purge(isShortOfSpace: false);
        _disk.FailCall(SimCall.SyncData, 1, error: 5);
        _purger.FreeStep();
        Assert.Equal((1, 0), State);
    }

    private void AddSegments(int count, int first = 0)
    {
        for (var i = first; i < first + count; i++)
        {
            using var file = _disk.Open($"{Wal}/{i:x16}-{i:x16}.wal", DiskOpenMode.Create);
            file.SetLength(10 << 20);
        }

        _disk.SyncDirectory(Wal);
    }
}

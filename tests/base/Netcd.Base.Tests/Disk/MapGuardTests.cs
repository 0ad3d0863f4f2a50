using Netcd.Base;
using Netcd.Disk.Managed;
using Netcd.Disk.Unsafe;
using Netcd.TestKit;

namespace Netcd.Disk.Tests;

public sealed class MapGuardTests
{
    private const int Page = 4096;

    [Fact]
    public void It_names_the_first_bad_page_of_any_range_and_loads_a_good_one_once()
    {
        var prng = new Prng(1);
        for (var round = 0; round < 200; round++)
        {
            var limit = prng.Next(1, 300_000);
            var bad = Enumerable.Range(0, prng.Next(4)).Select(_ => (long)prng.Next(limit) / Page).ToHashSet();
            var loaded = new HashSet<long>();
            using var guard = new MapGuard((offset, length) =>
            {
                Assert.InRange(offset + length, 1, limit);
                return !PagesOf(offset, length).Any(bad.Contains) && PagesOf(offset, length).All(page => loaded.Add(page) ? true : throw new InvalidOperationException());
            });
            for (var read = 0; read < 30; read++)
            {
                var (offset, length) = (prng.Next(limit), prng.Next(1, 2 << prng.Next(18)));
                var pages = PagesOf(offset, Math.Min(length, limit - offset)).ToList();

                Assert.Equal(pages.Where(bad.Contains).Select(static page => page * Page).DefaultIfEmpty(-1).First(), guard.FindBad(offset, length, limit));
                Assert.All(pages.TakeWhile(page => !bad.Contains(page)), page => Assert.Contains(page, loaded));
            }
        }
    }

    [Fact]
    public void It_loads_no_neighbour_that_the_cache_lacks()
    {
        var loads = new List<(long, int)>();
        using var guard = new MapGuard(
            (offset, length) =>
            {
                loads.Add((offset, length));
                return true;
            },
            isCached: static (offset, _) => offset == 0);

        Assert.Equal((-1, -1), (guard.FindBad(Page, 1, 1 << 20), guard.FindBad(17 * Page, 1, 1 << 20)));

        Assert.Equal([(0, 16 * Page), (17 * Page, Page)], loads);
    }

    [Fact]
    public async Task A_page_that_goes_bad_later_is_found_after_a_while()
    {
        var isBad = false;
        using var guard = new MapGuard((_, _) => !isBad, memory: TimeSpan.FromMilliseconds(1));
        Assert.Equal(-1, guard.FindBad(0, 1, 1 << 20));

        isBad = true;

        await Eventually.TrueAsync(() => guard.FindBad(0, 1, 1 << 20) >= 0);

        Assert.Equal(0, guard.FindBad(0, 1, 1 << 20));
    }

    // A touch beyond the end of a file raises SIGBUS, as that of a bad sector does.
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void No_kind_of_map_ends_the_process(bool isManaged, bool isOverlay)
    {
        using var folder = new TemporaryDirectory();
        var path = folder.File("a");
        File.WriteAllBytes(path, [.. Enumerable.Repeat((byte)7, 1 << 20)]);
        using var file = isManaged ? ManagedDisk.Instance.Open(path, DiskOpenMode.Read) : RealDisk.Instance.Open(path, DiskOpenMode.Read);
        using IFileImage? image = !isOverlay ? null : isManaged ? new ManagedImage(path, (ManagedFile)file) : new OverlayImage(path, (RealDiskFile)file);
        using var map = image is not null ? new OverlayMap(image) : isManaged ? ((ManagedFile)file).Shared.Map(1 << 20) : RealDisk.Instance.Map(file, 1 << 20);
        using (var other = RealDisk.Instance.Open(path, DiskOpenMode.ReadWrite))
        {
            other.SetLength(1 << 19);
        }

        Assert.Equal(7, map.Slice((1 << 19) - 1, 1)[0]);
        Assert.Equal($"{path}: offset {1 << 19}", Assert.Throws<CorruptionException>(() => map.Slice(0, 1 << 20)[^1]).Place);
        if (image is not null)
        {
            Assert.True(BadSector.Explains(Assert.Throws<IOException>(() => image.Read(1 << 19, new byte[1]))));
            Assert.True(BadSector.Explains(Assert.Throws<IOException>(() => image.Write(1 << 19, [1]))));
        }
    }

    private static IEnumerable<long> PagesOf(long offset, int length) =>
        Enumerable.Range((int)(offset / Page), (int)(((offset + length - 1) / Page) - (offset / Page) + 1)).Select(static page => (long)page);
}

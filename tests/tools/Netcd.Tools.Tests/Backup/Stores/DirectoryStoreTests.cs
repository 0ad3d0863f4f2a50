using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Base;
using Netcd.TestKit.Disk;

namespace Netcd.Backup.Tests.Stores;

public sealed class DirectoryStoreTests
{
    private const string Root = "/backup";

    private static readonly string[] Names =
        [.. Enumerable.Range(1, 3).Select(static number => $"{new ChangesName(number / 2, number, 1, 1, DateTimeOffset.UnixEpoch, 1)}")];

    [Fact]
    public async Task After_a_power_cut_each_file_is_whole_or_absent_and_stored_ones_are_there()
    {
        var whole = new SimDisk();
        Assert.Equal(Names.Length, await WriteAsync(whole));
        for (var change = 1; change <= whole.Changes; change++)
        {
            var disk = new SimDisk();
            disk.CutPowerAtChange(change);
            var stored = await WriteAsync(disk);
            foreach (var after in new[] { disk.CrashKeepNothing(), disk.Kill(), disk.Crash(new Prng((ulong)change)) })
            {
                using var store = new DirectoryStore(after, Root, Root);
                await using var taken = await store.LockAsync("next", CancellationToken.None);
                var files = (await store.ListAsync(CancellationToken.None)).Where(static file => file.Name != FileNames.Lock).ToList();
                Assert.Superset(Names[..stored].ToHashSet(), files.Select(static file => file.Name).ToHashSet());
                foreach (var file in files)
                {
                    Assert.Equal(Content(), (await store.ReadAsync(file, 10_000, CancellationToken.None)).ToArray());
                }

                Assert.All(Names, name => Assert.False(after.FileExists($"{Root}/{name}.part")));
            }
        }
    }

    private static byte[] Content() => [.. Enumerable.Range(0, 5000).Select(static number => (byte)number)];

    private static async Task<int> WriteAsync(SimDisk disk)
    {
        var stored = 0;
        try
        {
            using var store = new DirectoryStore(disk, Root, Root);
            await using var taken = await store.LockAsync("first", CancellationToken.None);
            for (; stored < Names.Length; stored++)
            {
                using var content = new MemoryStream(Content());
                await store.PutAsync(Names[stored], content, CancellationToken.None);
            }
        }
        catch (Exception) when (disk.IsOff)
        {
            // The power is gone.
        }

        return stored;
    }
}

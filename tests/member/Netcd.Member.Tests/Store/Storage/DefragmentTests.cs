using Netcd.Base;
using Netcd.Disk;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Store.Tests;

public sealed class DefragmentTests
{
    [Theory]
    [InlineData(1 << 20, 1 << 20)]
    [InlineData(200_000, 1_500_000)]
    public void Large_values_take_little_more_than_their_size_afterwards(int bytesMin, int bytesMax)
    {
        using var directory = new TemporaryDirectory();
        var disk = new UnsyncedDisk(RealDisk.Instance);
        using var backend = Backend.Open(disk, directory.File("db"), new BackendOptions(), static _ => { });
        var store = MvccStore.Open(backend, lessor: null, new StoreOptions());
        var random = new Prng(1);
        var values = new byte[bytesMax];
        random.Fill(values);
        var total = 0L;
        for (var i = 0; total < 40 << 20; i++)
        {
            var value = values.AsSpan(0, random.Next(bytesMin, bytesMax));
            var transaction = store.BeginWrite();
            transaction.Put(TestStore.Bytes($"{i}"), value, default);
            transaction.End();
            total += value.Length;
        }

        var hash = backend.Hash();
        backend.Defragment();
        Assert.InRange(backend.SizeBytes, total, total * 1.05);
        Assert.Equal(hash, backend.Hash());
        BackendFile.Check(disk, directory.File("db"));
    }

    // A retired backend and its successor may both delete the scratch file of a slow reader.
    [Fact]
    public void Deleting_a_temporary_file_fails_only_if_the_file_is_still_there()
    {
        var disk = new SimDisk();
        disk.CreateDirectory(TestStore.DirectoryPath);
        var scratch = TestStore.DirectoryPath + "/db.tmp.copy1";
        disk.Open(scratch, DiskOpenMode.Create).Dispose();
        disk.FailCall(SimCall.Delete, 1, error: 5);
        Assert.ThrowsAny<IOException>(() => Backend.DeleteTemporary(disk, scratch));
        Backend.DeleteTemporary(disk, scratch);
        Backend.DeleteTemporary(disk, scratch);
        Assert.False(disk.FileExists(scratch));
    }

    [Fact]
    public void A_retired_backend_has_deleted_the_file_of_its_defragmentation_and_starts_no_other()
    {
        var disk = new SimDisk();
        using var store = TestStore.Open(disk);
        store.Put("k", "v");
        store.Backend.Commit();
        using var resumed = new ManualResetEventSlim();
        disk.HangUntil(resumed);
        Exception? failure = null;
        IReadOnlyList<string> files = [];
        var defragmenter = new Thread(() => failure = Record.Exception(store.Backend.Defragment));
        var installer = new Thread(() =>
        {
            store.Backend.Retire();
            files = disk.List(TestStore.DirectoryPath);
        });
        defragmenter.Start();
        SpinWait.SpinUntil(() => disk.HangingCalls > 0);
        installer.Start();
        SpinWait.SpinUntil(() => !installer.IsAlive || installer.ThreadState.HasFlag(ThreadState.WaitSleepJoin));
        resumed.Set();
        installer.Join();
        defragmenter.Join();

        Assert.Equal(["db"], files);
        Assert.IsType<ObjectDisposedException>(failure);
        var changes = disk.Changes;
        Assert.Throws<ObjectDisposedException>(store.Backend.Defragment);
        Assert.Equal(changes, disk.Changes);
    }
}

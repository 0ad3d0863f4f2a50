using System.Diagnostics;
using Netcd.Client;
using Netcd.Disk;
using Netcd.Native;
using Netcd.Native.Processes;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Managed.Tests;

public sealed class ManagedFormTests
{
    [Fact]
    public void Our_native_calls_throw()
    {
        using var folder = new TemporaryDirectory();
        var word = 0;
        Assert.False(NativeCalls.AreOn);
        Assert.Throws<PlatformNotSupportedException>(() => Futex.Wake(ref word));
        Assert.Throws<PlatformNotSupportedException>(() => AppendedFile.Open(folder.File("log"), UnixFileMode.UserWrite));
    }

    // The answers fill the socket, and the requests the buffer of each receive.
    [Fact]
    public async Task Long_requests_and_answers_arrive_whole_on_one_connection()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var values = Enumerable.Range(0, 24).Select(seed =>
        {
            var value = new byte[1_000_000 + seed];
            new Random(seed).NextBytes(value);
            return value;
        }).ToList();
        await Task.WhenAll(values.Select((value, i) => cluster.Client.Kv.PutAsync($"{i:00}", value)));
        foreach (var answer in await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => cluster.Client.Kv.GetAsync("", new() { IsPrefix = true }))))
        {
            Assert.Equal(values.Select(value => (EtcdBytes)value), answer.Kvs.Select(pair => (EtcdBytes)pair.Value));
        }

        using var web = new HttpClient();
        Assert.Contains("etcd_server_has_leader 1", await web.GetStringAsync($"{cluster.Endpoints[0]}/metrics"));
    }

    [Fact]
    public async Task A_file_that_another_process_holds_refuses_locks_and_is_not_changed()
    {
        using var folder = new TemporaryDirectory();
        var path = folder.File("db");
        await File.WriteAllTextAsync(path, "data");
        using var holder = Process.Start(
            new ProcessStartInfo("flock", [path, "sh", "-c", "echo held; cat"]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        IDiskFile file;
        try
        {
            await holder.StandardOutput.ReadLineAsync(TestTimeout.Token());
            file = RealDisk.Instance.Open(path, DiskOpenMode.ReadWrite);
            using var overlay = new OverlayDisk();
            Assert.False(overlay.Open(path, DiskOpenMode.ReadWrite).TryLock(DiskLock.Flock));
            Assert.Throws<IOException>(() => overlay.Open(path, DiskOpenMode.ReadWrite).Length);
            Assert.False(file.TryLock(DiskLock.SharedFlock));
            Assert.Equal($"open {path}: another process is using it", Assert.Throws<IOException>(() => file.Write(0, "x"u8)).Message);
            Assert.Throws<IOException>(() => RealDisk.Instance.Open(path, DiskOpenMode.Create));
        }
        finally
        {
            holder.StandardInput.Close();
            await holder.WaitForExitAsync(TestTimeout.Token());
        }

        using (file)
        {
            Assert.Equal((true, 4), (file.TryLock(DiskLock.Flock), file.Length));
            Assert.Equal(1 << 8, await ManagedChild.RunAsync(["flock", "-n", "-s", path, "true"], ["PATH=/usr/bin:/bin"], hasInput: false));
        }
    }
}

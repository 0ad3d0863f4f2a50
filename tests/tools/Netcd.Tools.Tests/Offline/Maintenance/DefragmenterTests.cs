using Netcd.Bbolt;
using Netcd.Offline.Maintenance;
using Netcd.Offline.Tests.Support;

namespace Netcd.Offline.Tests.Maintenance;

public sealed class DefragmenterTests : IDisposable
{
    private readonly OfflineFixture _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Defragmenter_logs_a_warning_and_waits_while_a_member_uses_the_file()
    {
        var snapshots = _files.Path("data/member/snap");
        Directory.CreateDirectory(snapshots);
        var database = $"{snapshots}/db";
        File.Copy(_files.KubeRegistry(), database);
        var member = BboltDatabase.Open(_files.Tools.Disk, database, new BboltOptions());
        var work = Task.Run(() => Defragmenter.Run(_files.Tools, _files.Path("data"), CancellationToken.None));
        while (_files.Log.Lines.Count == 0)
        {
            Assert.False(work.IsCompleted);
            await Task.Delay(10);
        }

        Assert.StartsWith(
            $"waiting for etcd to close and release its lock on \"{database}\"", _files.Log.Lines[0],
            StringComparison.Ordinal);
        member.Dispose();
        await work;
        Assert.StartsWith("finished defragmenting directory", _files.Log.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void The_logged_size_in_use_is_that_of_the_new_file()
    {
        var snapshots = _files.Path("data/member/snap");
        Directory.CreateDirectory(snapshots);
        File.Copy(_files.KubeRegistry(), $"{snapshots}/db");
        Defragmenter.Run(_files.Tools, _files.Path("data"), CancellationToken.None);
        using var member = BboltDatabase.Open(_files.Tools.Disk, $"{snapshots}/db", new BboltOptions());
        Assert.Contains(
            $" current-db-size-in-use-bytes={member.SizeInUseBytes} ", _files.Log.Lines[^1],
            StringComparison.Ordinal);
    }

    [Fact]
    public void Waiting_for_a_member_can_be_cancelled()
    {
        var snapshots = _files.Path("data/member/snap");
        Directory.CreateDirectory(snapshots);
        File.Copy(_files.KubeRegistry(), $"{snapshots}/db");
        using var member = BboltDatabase.Open(_files.Tools.Disk, $"{snapshots}/db", new BboltOptions());
        using var stop = new CancellationTokenSource(TimeSpan.FromMilliseconds(50));

        Assert.Throws<OperationCanceledException>(
            () => Defragmenter.Run(_files.Tools, _files.Path("data"), stop.Token));
    }
}

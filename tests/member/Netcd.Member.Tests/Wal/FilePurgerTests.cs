using System.Reflection;
using Netcd.Disk;
using Netcd.TestKit;

namespace Netcd.Wal.Tests;

/// <summary>Freeing a whole segment at once would hold up the syncs of the log.</summary>
public sealed class FilePurgerTests
{
    private const int SegmentBytes = 14 << 20;

    private readonly List<string> _calls = [];

    [Theory]
    [InlineData(false, "DeleteFile SyncDirectory SetLength SetLength SetLength")]
    [InlineData(true,  "DeleteFile SyncDirectory")]
    public void A_segment_shrinks_in_steps_after_its_deletion_is_durable_unless_somebody_reads_it(bool isRead, string calls)
    {
        using var directory = new TemporaryDirectory();
        var old = directory.File("0000000000000000-0000000000000000.wal");
        File.WriteAllBytes(old, new byte[SegmentBytes]);
        File.WriteAllBytes(directory.File("0000000000000001-0000000000000009.wal"), []);
        using var reader = isRead ? RealDisk.Instance.Open(old, DiskOpenMode.Read) : null;

        using var purger = new LogPurger(Observe<IDisk>(RealDisk.Instance), directory.Path, filesMax: 1);
        purger.Purge(isShortOfSpace: false);
        while (purger.IsFreeing)
        {
            purger.FreeStep();
        }

        Assert.NotEqual(old, Assert.Single(Directory.GetFiles(directory.Path)));
        Assert.Equal(calls, string.Join(' ', _calls.Where(name => name is "DeleteFile" or "SyncDirectory" or "SetLength")));
        Assert.Equal(isRead ? SegmentBytes : null, reader?.Length);
    }

    private T Observe<T>(T target)
        where T : class
    {
        var proxy = DispatchProxy.Create<T, Forwarder>();
        ((Forwarder)(object)proxy).Call = (method, arguments) =>
        {
            _calls.Add(method.Name);
            var result = method.Invoke(target, arguments);
            return result is IDiskFile file ? Observe(file) : result;
        };
        return proxy;
    }

#pragma warning disable CA1852 // The proxy derives from it.
    internal class Forwarder : DispatchProxy
#pragma warning restore CA1852
    {
        public Func<MethodInfo, object?[]?, object?> Call { get; set; } = (_, _) => null;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Call(targetMethod!, args);
    }
}

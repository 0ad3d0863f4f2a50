using System.Reflection;
using Netcd.Disk;

namespace Netcd.Offline.Tests.Support;

/// <summary>The real disk, on which a part of some files cannot be read.</summary>
public class BadSectors : DispatchProxy
{
    private (string Suffix, long Offset, long Length) _bad = ("", 0, 0);

    public static IDisk In(string suffix, long offset, long length)
    {
        var disk = Create<IDisk, BadSectors>();
        ((BadSectors)disk)._bad = (suffix, offset, length);
        return disk;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var result = targetMethod!.Invoke(RealDisk.Instance, args);
        return result is IDiskFile file && file.Path.EndsWith(_bad.Suffix, StringComparison.Ordinal) ? new BadFile(file, _bad.Offset, _bad.Length) : result;
    }

    private sealed class BadFile(IDiskFile file, long start, long count) : IDiskFile
    {
        public string Path => file.Path;

        public long Length => file.Length;

        public int Read(long offset, Span<byte> buffer) =>
            offset < start + count && start < offset + buffer.Length ? throw new IOException("Input/output error") : file.Read(offset, buffer);

        public bool TryLock(DiskLock kind) => file.TryLock(kind);

        public void Dispose() => file.Dispose();

        public void Unlock(DiskLock kind) => file.Unlock(kind);

        public void Write(long offset, ReadOnlySpan<byte> data) => Assert.Fail("a write");

        public void SetLength(long length) => Assert.Fail("a new length");

        public void Allocate(long length) => Assert.Fail("an allocation");

        public void BeginSync(long offset, long length) => Assert.Fail("a writeback");

        public void SyncData() => Assert.Fail("a sync");
    }
}

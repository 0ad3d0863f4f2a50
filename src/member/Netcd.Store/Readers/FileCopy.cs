using Netcd.Base;
using Netcd.Disk;

namespace Netcd.Store.Readers;

/// <summary>A copy in a file without a name, which disappears with the process at the latest.</summary>
internal sealed class FileCopy(CopySpace space, IDiskFile file) : ReaderCopy
{
    private long _written;

    public override void Write(ReadOnlySpan<byte> bytes)
    {
        file.Write(_written, bytes);
        _written += bytes.Length;
    }

    public override void Read(long offset, Span<byte> destination)
    {
        var count = file.Read(offset, destination);
        Invariant.Check(count == destination.Length, $"{count} of {destination.Length} bytes at {offset} of a copy");
    }

    public override void Dispose()
    {
        file.Dispose();
        space.ReturnFile();
    }
}

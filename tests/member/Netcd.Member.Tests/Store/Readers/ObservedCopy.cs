using Netcd.Store.Readers;

namespace Netcd.Store.Tests;

/// <summary>Calls back before each write, to simulate a concurrent event.</summary>
internal sealed class ObservedCopy(ReaderCopy inner, Action onWrite) : ReaderCopy
{
    public bool IsDisposed { get; private set; }

    public override void Write(ReadOnlySpan<byte> bytes)
    {
        onWrite();
        inner.Write(bytes);
    }

    public override void Read(long offset, Span<byte> destination) => inner.Read(offset, destination);

    public override void Dispose() => IsDisposed = true;
}

namespace Netcd.Base.Buffers;

/// <summary>
/// A pooled buffer with a reference count, so that a message is encoded once and sent to many receivers. It starts with
/// one reference; the last <see cref="Release"/> returns the buffer to the pool. The contents do not change after the
/// buffer is shared.
/// </summary>
public sealed class SharedBytes
{
    // A shorter buffer is cheaper to allocate than to take from the pool on one thread and return on another.
    private const int PooledBytesMin = 128;

    private readonly byte[] _buffer;

    // Invariant: 0 only after the buffer was returned to the pool. Changed by any thread, with interlocked operations.
    private int _references = 1;

    private SharedBytes(byte[] buffer, int length)
    {
        _buffer = buffer;
        Length = length;
    }

    public int Length { get; }

    /// <summary>The bytes. Only the creator may write to them, and only before sharing the object.</summary>
    public Span<byte> Span => _buffer.AsSpan(0, Length);

    public ReadOnlyMemory<byte> Memory => _buffer.AsMemory(0, Length);

    /// <summary>Rents a buffer of <paramref name="length"/> bytes, which may contain old data.</summary>
    public static SharedBytes Rent(int length) =>
        new(length < PooledBytesMin ? new byte[length] : Pool.Rent<byte>(length), length);

    public static SharedBytes CopyOf(ReadOnlySpan<byte> bytes)
    {
        var shared = Rent(bytes.Length);
        bytes.CopyTo(shared.Span);
        return shared;
    }

    /// <summary>Adds a reference for another holder.</summary>
    public SharedBytes AddReference()
    {
        Invariant.Check(Interlocked.Increment(ref _references) > 1);
        return this;
    }

    public void Release()
    {
        var left = Interlocked.Decrement(ref _references);
        Invariant.Check(left >= 0);
        if (left == 0 && Length >= PooledBytesMin)
        {
            Pool.Return(_buffer);
        }
    }
}

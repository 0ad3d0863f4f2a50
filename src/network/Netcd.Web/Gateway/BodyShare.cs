namespace Netcd.Web.Gateway;

/// <summary>The share of a <see cref="BodyBudget"/> that a long body holds. Disposing returns it.</summary>
internal sealed class BodyShare : IDisposable
{
    private readonly BodyBudget _budget;
    private readonly int _lengthAtBegin;

    // Prevents evicting a share that has already been returned.
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _over;
    private bool _isDisposed;
    private bool _isEvicted;
    private int _length;

    public BodyShare(BodyBudget budget, long bytes, int length, CancellationToken cancellation)
    {
        _budget = budget;
        _lengthAtBegin = length;
        _length = length;
        _over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Bytes = bytes;
        Token = _over.Token;
    }

    public long Bytes { get; }

    /// <summary>The timestamp from which the share is held. Set once, before other threads can see it.</summary>
    public long Begun { get; private set; }

    /// <summary>Canceled when the call has ended or the share was taken away.</summary>
    public CancellationToken Token { get; }

    /// <summary>Whether the share was taken away.</summary>
    public bool IsEvicted => Volatile.Read(ref _isEvicted);

    /// <summary>Number of bytes received since the share is held. Any thread may read it.</summary>
    public int BytesRead => Volatile.Read(ref _length) - _lengthAtBegin;

    public void Begin(long timestamp) => Begun = timestamp;

    /// <summary>Sets the current length of the body.</summary>
    public void Grown(int length) => Volatile.Write(ref _length, length);

    /// <summary>
    /// Takes the share away. This cancels <see cref="Token"/>, and the reader then returns the share.
    /// </summary>
    public void Evict()
    {
        lock (_gate)
        {
            if (_isDisposed || _isEvicted)
            {
                return;
            }

            Volatile.Write(ref _isEvicted, true);
        }

        try
        {
            _over.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The share was returned in the meantime, so there is nothing to cancel.
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = true;
        }

        _over.Dispose();
        _budget.Return(this);
    }

    /// <summary>Disposes a share that was never held.</summary>
    public void DisposeSource() => _over.Dispose();
}

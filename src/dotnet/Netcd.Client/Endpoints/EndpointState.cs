using System.Diagnostics.CodeAnalysis;
using Netcd.Grpc.Client;

namespace Netcd.Client.Endpoints;

/// <summary>
/// An endpoint with its channel and health. The lock of its <see cref="EndpointSet"/> guards the health.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A source without a timer holds nothing to release.")]
internal sealed class EndpointState(Endpoint endpoint, GrpcChannel channel)
{
    private long _retryAt;
    private Task _connecting = Task.CompletedTask;
    private volatile bool _isAside;
    private volatile bool _isLikeAll;

    // The timestamp from which the next check may begin; the largest number during a check.
    private long _checkAt = long.MinValue;
    private int _confirmations;
    private CancellationTokenSource _abandoned = new();

    public Endpoint Endpoint { get; } = endpoint;

    public GrpcChannel Channel { get; } = channel;

    /// <summary>How long the endpoint is skipped after its last failure; zero if it is healthy.</summary>
    public TimeSpan Pause { get; set; }

    /// <summary>Timestamp from which the endpoint may be used again. Also read without the lock.</summary>
    public long RetryAt
    {
        get => Volatile.Read(ref _retryAt);
        set => Volatile.Write(ref _retryAt, value);
    }

    /// <summary>The error of the last failed attempt to connect.</summary>
    public GrpcException? Problem { get; set; }

    /// <summary>The current or last attempt to connect. The task never fails.</summary>
    public Task Connecting => Volatile.Read(ref _connecting);

    public bool IsConnecting => !Connecting.IsCompleted;

    /// <summary>
    /// Whether the member accepts calls but cannot serve them. It is used only if there is no other, until a probe
    /// succeeds. Other answers prove nothing: a member without a leader creates watches and serves stale reads.
    /// </summary>
    public bool IsAside
    {
        get => _isAside;
        set => _isAside = value;
    }

    /// <summary>
    /// Whether the last check found no member with a quorum, and this one did not hang. Then it is as good as any for
    /// calls that need none, such as serializable reads.
    /// </summary>
    public bool IsLikeAll
    {
        get => _isLikeAll;
        set => _isLikeAll = value;
    }

    /// <summary>Canceled when the calls and streams that wait at this endpoint now should move to another.</summary>
    public CancellationToken Abandoned => Volatile.Read(ref _abandoned).Token;

    /// <summary>Changes whenever the member has shown that it reaches a quorum.</summary>
    public int Confirmations => Volatile.Read(ref _confirmations);

    public void Confirm()
    {
        Interlocked.Increment(ref _confirmations);
        (IsAside, IsLikeAll) = (false, false);
    }

    public void Abandon() => _ = Interlocked.Exchange(ref _abandoned, new CancellationTokenSource()).CancelAsync();

    /// <summary>Whether a check runs now.</summary>
    public bool IsChecked => Volatile.Read(ref _checkAt) == long.MaxValue;

    public bool TryBeginCheck(long now) =>
        Volatile.Read(ref _checkAt) is var due && due <= now
        && Interlocked.CompareExchange(ref _checkAt, long.MaxValue, due) == due;

    public void EndCheck(long nextAt) => Volatile.Write(ref _checkAt, nextAt);

    /// <summary>Connects without making a call, and reports the result to the set.</summary>
    public void BeginConnecting(EndpointSet endpoints)
    {
        if (!IsConnecting)
        {
            // Two threads may get here at once, but the channel connects only once.
            Volatile.Write(ref _connecting, ConnectAsync(endpoints));
        }
    }

    private async Task ConnectAsync(EndpointSet endpoints)
    {
        try
        {
            await Channel.ConnectAsync().ConfigureAwait(false);
            endpoints.Succeeded(this);
        }
        catch (GrpcException problem)
        {
            endpoints.Failed(this, problem);
        }
        catch (ObjectDisposedException)
        {
            // The client has been disposed.
        }
    }
}

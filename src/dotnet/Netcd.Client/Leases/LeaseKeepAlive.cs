using System.Threading.Channels;
using Netcd.Client.Leases;

namespace Netcd.Client;

/// <summary>Keeps a lease alive until this object is disposed. The lease then expires after its TTL.</summary>
/// <example>
/// <code>
/// await using var keepAlive = client.Leases.KeepAlive(lease.ID);
/// await foreach (var answer in keepAlive.ReadAllAsync())
/// {
///     Console.WriteLine($"lease {answer.ID:x} keepalived with TTL({answer.TTL})");
/// }
///
/// Console.WriteLine("the lease is gone");
/// </code>
/// </example>
public sealed class LeaseKeepAlive : ILeaseKeepAlive
{
    // Same as in etcd's client. If nobody reads the answers, the oldest are dropped.
    private const int AnswersMax = 16;

    private readonly LeaseKeeper _keeper;
    private readonly CancellationTokenSource _lost = new();
    private readonly Channel<LeaseKeepAliveResponse> _answers =
        Channel.CreateBounded<LeaseKeepAliveResponse>(
            new BoundedChannelOptions(AnswersMax) { FullMode = BoundedChannelFullMode.DropOldest });

    private long _deadline;

    internal LeaseKeepAlive(LeaseKeeper keeper, long id)
    {
        _keeper = keeper;
        _deadline = keeper.Time.GetTimestamp();
        Id = id;
        Lost = _lost.Token;
    }

    /// <inheritdoc/>
    public long Id { get; }

    /// <inheritdoc/>
    public CancellationToken Lost { get; }

    /// <summary>
    /// How long the lease lasts at least, unless it is revoked. The TTL counts from the sending of the last renewal
    /// that was answered. It is zero before the first answer.
    /// </summary>
    public TimeSpan TimeLeft =>
        _keeper.Time.GetElapsedTime(_keeper.Time.GetTimestamp(), Volatile.Read(ref _deadline)) is { Ticks: > 0 } left
            ? left
            : TimeSpan.Zero;

    /// <inheritdoc/>
    public IAsyncEnumerable<LeaseKeepAliveResponse> ReadAllAsync(CancellationToken cancellationToken = default) =>
        _answers.Reader.ReadAllAsync(cancellationToken);

    /// <summary>Stops keeping the lease alive.</summary>
    public ValueTask DisposeAsync()
    {
        _keeper.Remove(this);
        End();
        return ValueTask.CompletedTask;
    }

    internal void Answered(LeaseKeepAliveResponse answer, long deadline)
    {
        Volatile.Write(ref _deadline, deadline);
        _answers.Writer.TryWrite(answer);
    }

    internal void End()
    {
        // Run the callbacks on another thread, because one that blocks or throws must not affect other leases. The
        // token is canceled at once, so a reader that reaches the end of the answers finds the lease lost.
        _ = _lost.CancelAsync();
        _answers.Writer.TryComplete();
    }
}

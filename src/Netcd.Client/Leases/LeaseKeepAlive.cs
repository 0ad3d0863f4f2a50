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

    internal LeaseKeepAlive(LeaseKeeper keeper, long id)
    {
        _keeper = keeper;
        Id = id;
        Lost = _lost.Token;
    }

    /// <inheritdoc/>
    public long Id { get; }

    /// <inheritdoc/>
    public CancellationToken Lost { get; }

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

    internal void Answered(LeaseKeepAliveResponse answer) => _answers.Writer.TryWrite(answer);

    internal void End()
    {
        // Run the callbacks on another thread, because one that blocks or throws must not affect other leases. The
        // token is canceled at once, so a reader that reaches the end of the answers finds the lease lost.
        _ = _lost.CancelAsync();
        _answers.Writer.TryComplete();
    }
}

using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Netcd.Client.Namespaces;
using Netcd.Client.Watch;

namespace Netcd.Client;

/// <summary>
/// A watch, opened by <see cref="WatchClient.OpenAsync(EtcdBytes, WatchOptions, CancellationToken)"/>. Disposing it
/// ends the watch.
/// </summary>
/// <example>
/// <code>
/// await using var watcher = await client.Watch.OpenAsync("key");
/// await client.Kv.PutAsync("key", "value"); // Certainly seen.
/// await foreach (var batch in watcher.ReadAllAsync())
/// {
///     Console.WriteLine(batch.Events[0].Kv.Value.ToStringUtf8());
///     break;
/// }
/// </code>
/// </example>
public sealed class EtcdWatcher : IEtcdWatcher
{
    private readonly WatchStreams _streams;
    private readonly TaskCompletionSource<EtcdWatcher> _created =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The channel is unbounded, but <see cref="WatchTable"/> parks a watcher that holds too much.
    private readonly Channel<WatchResponse> _batches = Channel.CreateUnbounded<WatchResponse>(
        new UnboundedChannelOptions { SingleReader = false });

    internal EtcdWatcher(WatchStreams streams, WatchCreateRequest request, KeySpace? keySpace, bool createdNotify)
    {
        _streams = streams;
        Request = request;
        KeySpace = keySpace;
        CreatedNotify = createdNotify;
        NextRevision = FirstRevision = request.StartRevision;
    }

    /// <inheritdoc/>
    public long CreatedRevision { get; internal set; }

    /// <summary>
    /// The request that creates the watch. If it is sent again, it starts at <see cref="StartRevision"/>.
    /// </summary>
    internal WatchCreateRequest Request { get; }

    internal KeySpace? KeySpace { get; }

    internal bool CreatedNotify { get; }

    // The lock of <see cref="WatchTable"/> guards all members below.

    /// <summary>The first revision that has not been queued for the reader; 0 until it is known.</summary>
    internal long NextRevision { get; set; }

    /// <summary>The watch is never created before this revision.</summary>
    internal long FirstRevision { get; set; }

    /// <summary>
    /// Where the watch is created. It continues at the last revision that it has reached, whose events are dropped,
    /// because a server answers no progress request of a stream while one of its watches starts in the future.
    /// </summary>
    internal long StartRevision => NextRevision > Math.Max(FirstRevision, 1) ? NextRevision - 1 : NextRevision;

    internal WatcherState State { get; set; }

    /// <summary>Its last place in the queue of those that wait to be created.</summary>
    internal LinkedListNode<EtcdWatcher>? Place { get; set; }

    /// <summary>The watch's ID on the current stream; -1 if it is not on one.</summary>
    internal long WatchId { get; set; } = -1;

    /// <summary>The store's revision when the server created the watch on the current stream.</summary>
    internal long StreamRevision { get; set; }

    /// <summary>
    /// Number of progress answers still expected for requests that were sent before the watch was created.
    /// </summary>
    internal int ForeignProgress { get; set; }

    /// <summary>Events of a fragmented batch whose last revision may be incomplete.</summary>
    internal WatchResponse? Fragment { get; set; }

    internal int HeldBatches { get; set; }

    internal long HeldBytes { get; set; }

    /// <summary>Size of the longest batch since the watcher last held none.</summary>
    internal int LongestBytes { get; set; }

    /// <summary>How many times in a row the server has rejected the watch because of its token.</summary>
    internal int Refusals { get; set; }

    /// <inheritdoc/>
    public async IAsyncEnumerable<WatchResponse> ReadAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        while (await _batches.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
        {
            // A batch that was taken is always returned, because the caller may read again after canceling.
            while (!cancellationToken.IsCancellationRequested && TryTake(out var batch))
            {
                _streams.Taken(this, batch);
                yield return batch;
            }
        }
    }

    /// <summary>Ends the watch.</summary>
    public ValueTask DisposeAsync()
    {
        _streams.End(this, problem: null);
        return ValueTask.CompletedTask;
    }

    internal Task<EtcdWatcher> CreatedAsync(CancellationToken cancellationToken) =>
        _created.Task.WaitAsync(cancellationToken);

    internal bool TryTake([NotNullWhen(true)] out WatchResponse? batch) => _batches.Reader.TryRead(out batch);

    internal void SetCreated() => _created.TrySetResult(this);

    internal void Queue(WatchResponse batch) => _batches.Writer.TryWrite(batch);

    internal void Complete(Exception? problem)
    {
        _batches.Writer.TryComplete(problem);
        if (problem is null)
        {
            _created.TrySetCanceled();
        }
        else if (_created.TrySetException(problem))
        {
            // Mark the exception as observed. If nobody waits for the creation, the reader still receives it.
            _ = _created.Task.Exception;
        }
    }
}

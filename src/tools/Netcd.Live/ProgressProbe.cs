using Google.Protobuf;
using Netcd.Client;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live;

/// <summary>
/// Tests how the server of a client's watch stream answers progress requests. Its version would not do: that may need
/// root's permissions, and does not reveal a proxy. The stream stays open until the probe is disposed.
/// </summary>
/// <param name="client">A client without other watches.</param>
/// <param name="key">A key that the user may read.</param>
internal sealed class ProgressProbe(EtcdClient client, ByteString key) : IAsyncDisposable
{
    private const long FutureRevision = long.MaxValue / 2;
    private const int SilencesMax = 4;

    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(250);

    private EtcdWatcher? _present;

    public async Task<ProgressSupport> RunAsync(CancellationToken cancellation)
    {
        // A reliable server does not answer while a watch starts in the future. The others answer in the order of the
        // requests, so their answer is here when the next watch has been created.
        await using (var future = await OpenAsync(FutureRevision, cancellation))
        {
            await client.Watch.RequestProgressAsync(cancellation);
            _present = await OpenAsync(revision: 0, cancellation);
            await future.DisposeAsync();
            if (await future.ReadAllAsync(cancellation).AnyAsync(cancellation))
            {
                return ProgressSupport.Premature;
            }
        }

        for (var silences = 0; silences < SilencesMax; silences++)
        {
            await client.Watch.RequestProgressAsync(cancellation);
            await RoundTripAsync(cancellation);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(Silence);
            try
            {
                await _present.ReadAllAsync(limit.Token).AnyAsync(limit.Token);
                return ProgressSupport.Reliable;
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                // The next round repeats the request.
            }
        }

        return ProgressSupport.None;
    }

    /// <summary>Returns when the server has answered a request on the stream, behind all that it sent before.</summary>
    public async Task RoundTripAsync(CancellationToken cancellation) =>
        await (await OpenAsync(revision: 0, cancellation)).DisposeAsync();

    public ValueTask DisposeAsync() => _present?.DisposeAsync() ?? ValueTask.CompletedTask;

    private Task<EtcdWatcher> OpenAsync(long revision, CancellationToken cancellation) => client.Watch.OpenAsync(
        new WatchCreateRequest
        {
            Key = key,
            StartRevision = revision,
            Filters = { WatchCreateRequest.Types.FilterType.Noput, WatchCreateRequest.Types.FilterType.Nodelete },
        },
        cancellation);
}

using System.Runtime.CompilerServices;
using Netcd.Client.Calls;
using Netcd.Client.Endpoints;
using Netcd.Grpc.Client;

namespace Netcd.Client;

/// <summary>
/// A streaming call, opened by <see cref="EtcdClient.OpenStreamAsync{TResponse}"/>. One thread may write while another
/// reads. Disposing the stream cancels the call.
/// </summary>
/// <typeparam name="TResponse">The type of the server's messages.</typeparam>
/// <example>
/// <code>
/// using var stream = await client.OpenStreamAsync("/etcdserverpb.Maintenance/Snapshot", SnapshotResponse.Parser);
/// await stream.WriteAsync(new SnapshotRequest());
/// stream.CompleteWriting();
/// await foreach (var part in stream.ReadAllAsync())
/// {
///     Console.WriteLine(part.Blob.Length);
/// }
/// </code>
/// </example>
public sealed class EtcdStream<TResponse> : IDisposable
    where TResponse : IMessage<TResponse>
{
    private readonly RetryingCaller _caller;
    private readonly StreamingCall<TResponse> _call;
    private readonly EndpointState _endpoint;

    internal EtcdStream(RetryingCaller caller, StreamingCall<TResponse> call, EndpointState endpoint)
    {
        _caller = caller;
        _call = call;
        _endpoint = endpoint;
    }

    /// <summary>
    /// The number of bytes that <see cref="ReadAllAsync"/> has received. It also grows while a long message arrives.
    /// Any thread may read it.
    /// </summary>
    public long ReceivedBytes => _call.ReceivedBytes;

    /// <summary>Sends a message. Waits while too many messages are still being sent.</summary>
    public ValueTask WriteAsync(IMessage message, CancellationToken cancellationToken = default) =>
        _call.WriteAsync(message, cancellationToken);

    /// <summary>Tells the server that no more messages follow.</summary>
    public void CompleteWriting() => _call.CompleteWriting();

    /// <summary>Reads the server's messages until it ends the call.</summary>
    /// <exception cref="EtcdException">The call ended with a status other than OK.</exception>
    public async IAsyncEnumerable<TResponse> ReadAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var answers = _call.ReadAllAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
        await using (answers.ConfigureAwait(false))
        {
            while (await NextAsync(answers).ConfigureAwait(false))
            {
                yield return answers.Current;
            }
        }
    }

    /// <summary>Cancels the call.</summary>
    public void Dispose() => _call.Dispose();

    private async ValueTask<bool> NextAsync(IAsyncEnumerator<TResponse> answers)
    {
        try
        {
            var isMore = await answers.MoveNextAsync().ConfigureAwait(false);
            _caller.Succeeded(_endpoint);
            return isMore;
        }
        catch (GrpcException problem)
        {
            _caller.Ended(_endpoint, problem);
            throw RetryingCaller.Translated(problem);
        }
    }
}

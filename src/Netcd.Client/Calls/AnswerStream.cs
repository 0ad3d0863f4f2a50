using System.Runtime.CompilerServices;
using Netcd.Grpc.Client;

namespace Netcd.Client.Calls;

/// <summary>Makes a call that only reads, and has one request and many answers.</summary>
internal static class AnswerStream
{
    /// <summary>
    /// Returns the bytes of each answer, which are valid until the next one is read. The call is repeated only until
    /// the first answer has arrived.
    /// </summary>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync<TResponse>(
        EtcdClient client,
        string path,
        IMessage request,
        MessageParser<TResponse> parser,
        [EnumeratorCancellation] CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse>
    {
        var pause = client.Options.RetryPause;
        for (var (hasBegun, attempts) = (false, 1); ; attempts++)
        {
            var (call, endpoint) = await client.Core.Caller.OpenAsync(
                path, parser, client.Settings, cancellationToken).ConfigureAwait(false);
            using (call)
            {
                GrpcException? failure = null;
                var parts = call.ReadRawAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
                await using (parts.ConfigureAwait(false))
                {
                    await call.WriteAsync(request, cancellationToken).ConfigureAwait(false);
                    call.CompleteWriting();
                    while (true)
                    {
                        try
                        {
                            if (!await parts.MoveNextAsync().ConfigureAwait(false))
                            {
                                yield break;
                            }
                        }
                        catch (GrpcException problem)
                        {
                            failure = problem;
                            break;
                        }

                        hasBegun = true;
                        yield return parts.Current;
                    }
                }

                client.Core.Caller.Ended(endpoint, failure);
                if (hasBegun || !client.Core.Caller.MayOpenAgain(failure, client.Settings, attempts))
                {
                    throw RetryingCaller.Translated(failure);
                }
            }

            await Task.Delay(pause, client.Options.Time, cancellationToken).ConfigureAwait(false);
        }
    }
}

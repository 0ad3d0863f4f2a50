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
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var answers = RepeatAsync(client, path, request, parser, limit.Token).GetAsyncEnumerator(limit.Token);
        await using (answers.ConfigureAwait(false))
        {
            var outage = client.Core.Caller.LimitOutage(client.Settings, limit);
            while (await NextAsync(answers, outage, cancellationToken).ConfigureAwait(false))
            {
                yield return answers.Current;
            }
        }
    }

    // The limit ends with the first answer. A slow reader may still read answers when the connection has closed.
    private static async ValueTask<bool> NextAsync(
        IAsyncEnumerator<ReadOnlyMemory<byte>> answers, OutageLimit? outage, CancellationToken cancellationToken)
    {
        try
        {
            return await answers.MoveNextAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException)
            when (outage?.Failure is not null || cancellationToken.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw outage!.Failure!; // The filter has seen it.
        }
        finally
        {
            outage?.Dispose();
        }
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> RepeatAsync<TResponse>(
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

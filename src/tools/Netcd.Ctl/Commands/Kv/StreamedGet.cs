using Netcd.Client;
using Netcd.CommandLine;
using Netcd.Ctl.Session;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Ctl.Commands.Kv;

/// <summary>Reads a range for <c>get --stream</c>, and joins the chunks, so that an error prints no key.</summary>
internal static class StreamedGet
{
    public static async Task<RangeResponse> ReadAsync(
        EtcdClient client, EtcdBytes key, GetOptions options, TimeSpan timeout)
    {
        // etcd 3.7 accepts this stream, but sorts each chunk by itself, and so repeats and loses keys.
        if (options is
            { SortOrder: RangeRequest.Types.SortOrder.None, SortTarget: not RangeRequest.Types.SortTarget.Key })
        {
            return await client.Kv.GetAsync(key, options);
        }

        using var limit = new CancellationTokenSource();
        CommandTimeouts.CancelAfter(limit, timeout);
        var answer = new RangeResponse();
        try
        {
            await foreach (var chunk in client.Kv.GetStreamAsync(key, options, limit.Token))
            {
                answer.MergeFrom(chunk);
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new ExitException(ExitCodes.Error, "context deadline exceeded");
        }
        catch (EtcdException problem) when (problem.Code == StatusCode.Unimplemented
            && problem.Description.StartsWith("unknown method", StringComparison.Ordinal))
        {
            throw new ExitException(
                ExitCodes.Error, $"{problem.Message}: --stream needs netcd, or etcd 3.7 or later");
        }

        return answer;
    }
}

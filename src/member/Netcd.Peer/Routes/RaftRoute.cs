using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Netcd.Base.Protobuf;
using Netcd.Peer.Connections;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;

namespace Netcd.Peer.Routes;

/// <summary>POST /raft: one message.</summary>
internal sealed class RaftRoute(PeerContext context, PeerTransport transport)
{
    public async Task HandleAsync(HttpContext http, IPeerHost host)
    {
        if (!await TryBeginPostAsync(http, host, transport, context.Logger))
        {
            return;
        }

        Message message;
        try
        {
            var body = new BodyReader(http.Request.BodyReader, context.Time, PeerLimits.ReadTimeout);
            var bytes = await body.ReadAllAsync(context.MessageBytesMax, http.RequestAborted);
            message = MessageCodec.Read(bytes);
            context.Metrics.ReceivedBytes.With(message.From.ToString()).Add(bytes.Length);
        }
        catch (ProtoException)
        {
            context.Metrics.ReceivedFailures.With(http.Connection.RemoteIpAddress?.ToString() ?? "").Increment();
            await Answers.ErrorAsync(http, 400, "error unmarshalling raft message");
            return;
        }

        // A snapshot without its database cannot be applied.
        var result = message.Type == MessageType.Snap ? PeerMessageResult.Refused : context.Gate.Receive(message);
        await AnswerAsync(http, result, _ => "error processing raft message");
    }

    /// <summary>
    /// Common to all posts of raft's traffic: checks method, version and cluster, and makes a sender reachable that is
    /// not a member yet. False if the request was already answered.
    /// </summary>
    public static async Task<bool> TryBeginPostAsync(
        HttpContext http, IPeerHost host, PeerTransport transport, ILogger logger)
    {
        if (!HttpMethods.IsPost(http.Request.Method))
        {
            await Answers.MethodNotAllowedAsync(http, "POST");
            return false;
        }

        http.Response.Headers[PeerHeaders.ClusterId] = PeerHeaders.Hex(host.ClusterId);
        if (PeerCheck.Refuse(http.Request, host, logger) is { } text)
        {
            await Answers.ErrorAsync(http, 412, text);
            return false;
        }

        if (PeerHeaders.TryParseId(PeerCheck.First(http.Request, PeerHeaders.ServerFrom), out var from))
        {
            transport.Learn(from, PeerCheck.First(http.Request, PeerHeaders.PeerUrls));
        }

        return true;
    }

    /// <summary>
    /// Answers 204 for an accepted message, otherwise 500, and closes the connection. Never answers 403, which etcd
    /// intends to send but does not: a sender of etcd's releases would conclude that it was removed, and stop.
    /// </summary>
    public static async Task AnswerAsync(HttpContext http, PeerMessageResult result, Func<string, string> refusal)
    {
        if (result == PeerMessageResult.Accepted)
        {
            http.Response.StatusCode = 204;
            return;
        }

        http.Response.Headers.Connection = "close";
        var reason = result switch
        {
            PeerMessageResult.RemovedMember => "cannot process message from removed member",
            PeerMessageResult.MismatchMember => "cannot process message to mismatch member",
            _ => "raft: stopped",
        };
        await Answers.ErrorAsync(http, 500, refusal(reason));
    }
}

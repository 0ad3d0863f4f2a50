using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Grpc;
using Netcd.Proto.Insight;
using Netcd.Scheduling;

namespace Netcd.Api.Clients;

/// <summary>Insight.Clients: counts what this member's clients do for a while. It needs no leader.</summary>
internal sealed class ClientsMethod(ApiContext api)
    : MessageMethod<ClientsRequest>(api, Rpc.Clients, RequestShapes.ClientsRequest, ClientsRequest.Parser)
{
    private const long SampleMillisecondsMax = 60_000;

    private static readonly Status BadRequest = new(
        StatusCode.InvalidArgument, "netcd: the sample must last from 1 ms to 1 minute, with a valid limit and order");

    // Beginning and ending a sample take time for each connection. The number of samples limits the endings.
    private readonly IWorkLane _beginnings = api.Member.Runtime.NewLane("clients", runningMax: 1, waitingMax: 64);
    private readonly IWorkLane _results = api.Member.Runtime.NewLane("clients", 1, WorkLanes.BoundedByCallers);

    protected override bool ServesLearner(ReadOnlySpan<byte> message) => true;

    protected override CallStep Handle(
        in CallHead head, ClientsRequest request, ref ReplyWriter reply, CallTicket ticket)
    {
        head.Peer.Usage.Asker = request.Asker;
        if (Admit(head, out _) is { } refusal)
        {
            return Refuse(ref reply, refusal);
        }

        if (request.SampleMillis is < 1 or > SampleMillisecondsMax || request.Limit < 0
            || !Enum.IsDefined(request.Order))
        {
            return Refuse(ref reply, BadRequest);
        }

        return _beginnings.TryRun(() => _ = ContinueAsync(ticket, SampleAsync(request, ticket)))
            ? CallStep.Pending
            : Refuse(ref reply, ErrorTable.For(Refusal.TooManyRequests));
    }

    private async Task SampleAsync(ClientsRequest request, CallTicket ticket)
    {
        using var sample = Api.Options.Connections.TryBeginSample();
        if (sample is null)
        {
            Finish(ticket, ErrorTable.For(Refusal.TooManyRequests));
            return;
        }

        var began = Api.Time.GetTimestamp();
        await using (var monitor = new AbandonmentMonitor(ticket, Api.Time))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(request.SampleMillis), Api.Time, monitor.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var response = await _results.RunAsync(() =>
        {
            var table = new ClientTable(request, Api.Member.Watchers.Lags(), Api.Time);
            var took = Api.Time.GetElapsedTime(began);
            var listed = table.Respond(sample.End());
            (listed.SampleMicros, listed.UncountedConnections) = ((long)took.TotalMicroseconds, sample.Uncounted);
            return listed;
        });
        response.Header = FullHeader();
        response.MemberName = Api.Member.Members.FirstOrDefault(one => one.Id == Api.Member.Id)?.Name ?? "";
        Finish(ticket, response);
    }
}

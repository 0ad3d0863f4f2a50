using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients.Operations;

/// <summary>What clients do with leases.</summary>
internal sealed class LeaseOperations(ClientSide side, KeyRequests requests)
{
    /// <summary>Leases either end within this time, or outlast the run.</summary>
    public const long ShortSecondsMax = 6;

    private const long LongSeconds = 3600;
    private const int HeldMax = 8;

    private long _lastId = 100;
    private int _held;

    private Prng Prng => side.Prng;

    /// <summary>Grants a lease; 0 if that fails.</summary>
    public async Task<long> GrantAsync(SimClient client, long ttlSeconds)
    {
        var id = Prng.Next(6) switch { 0 => 0, 1 => -++_lastId, 2 => long.MaxValue - ++_lastId, _ => ++_lastId };
        return (await client.WriteAsync(new LeaseGrantRequest { ID = id, TTL = ttlSeconds }) as LeaseGrantResponse)?.ID ?? 0;
    }

    /// <summary>Holds a lease in the background, and then revokes it or lets it expire.</summary>
    public Task HoldAsync(SimClient client)
    {
        if (_held < HeldMax)
        {
            _held++;
            side.Start(async () =>
            {
                await HoldOneAsync(client);
                _held--;
            });
        }

        return Task.CompletedTask;
    }

    public async Task AskAsync(SimClient client)
    {
        switch (Prng.Next(8))
        {
            case 0:
                var list = client.NewCall(new LeaseLeasesRequest());
                if (await side.CallAsync(list))
                {
                    side.Leases.CheckList(list, list.Response<LeaseLeasesResponse>());
                }

                break;
            case 1:
                await RenewAsync(client, [.. Enumerable.Range(0, Prng.Wild(1, 12)).Select(_ => requests.Lease())]);
                break;
            case 2:
                await RevokeAsync(client, requests.Lease());
                break;
            case 3:
                // An id is used again only for a long lease, because a late revocation of a short one may hit its successor.
                await client.WriteAsync(new LeaseGrantRequest { ID = Prng.Next(1, 3), TTL = Prng.Percent(90) ? LongSeconds : long.MaxValue });
                break;
            default:
                await TimesAsync(client, requests.Lease());
                break;
        }
    }

    /// <summary>Renews leases on one stream. True if all were renewed.</summary>
    public async Task<bool> RenewAsync(SimClient client, List<long> ids, MemberLink? link = null, TimeSpan? patience = null)
    {
        var mayBeStale = side.Leases.HasDeposedLeader();
        var call = client.NewCall(new LeaseKeepAliveRequest(), link: link);
        call.Patience = patience ?? call.Patience ?? Prng.WildTime(500, 10_000);
        call.Pace = patience is null ? call.Pace : ReadPace.Fast;
        var sent = ids.ConvertAll(id => side.Encoded(side.NewCall(call.Caller, call.Link, new LeaseKeepAliveRequest { ID = id })));
        var (answered, renewed) = (0, 0);
        var stream = new SimStreamCall(side.Network, call, message =>
        {
            var response = LeaseKeepAliveResponse.Parser.ParseFrom(message.Bytes);
            side.Judge.Require(answered < sent.Count, call, "has more answers than requests");
            if (answered < sent.Count && sent[answered++] is var request && side.Judge.Screen(Admitted(request, call), Status.OK, response.Header))
            {
                side.Leases.CheckRenewal(request, response, mayBeStale);
                renewed += response.TTL > 0 ? 1 : 0;
            }
        });
        sent.ForEach(stream.Send);
        stream.HalfClose();
        await call.Ended;
        if (call.Status is { IsOK: true })
        {
            side.Judge.Require(answered == sent.Count, call, "has ended before its last answer");
        }
        else
        {
            // Any of the requests may have ended the stream.
            var culprit = sent.Skip(answered).FirstOrDefault(request =>
                side.Model.AnySince(call.LocalIndex, moment => side.Judge.RefusalAt(moment, request) == call.Status)) ?? call;
            var status = call.Status ?? ClientCall.Lost;
            side.Judge.Require(!side.Judge.Screen(Admitted(culprit, call), status, null), call, $"etcd would not answer \"{status.Message}\"");
        }

        return renewed == ids.Count;
    }

    private async Task HoldOneAsync(SimClient client)
    {
        var ttl = Prng.Percent(15) ? LongSeconds : Prng.Wild(0, ShortSecondsMax);
        if (await GrantAsync(client, ttl) is not (not 0 and var id))
        {
            return;
        }

        requests.Leases.Add(id);
        await client.WriteAsync(new PutRequest { Key = requests.Key(), Value = requests.Value(), Lease = id });
        var period = TimeSpan.FromSeconds(Math.Clamp(ttl, 2, ShortSecondsMax)) * (Prng.Next(10, 100) / 100.0);
        for (var left = Prng.Wild(0, 30); left > 0 && !side.IsWindingDown && side.Model.Leases.Live(id) is not null; left--)
        {
            await side.PauseAsync(period * (Prng.Next(50, 130) / 100.0));
            await RenewAsync(client, [id]);
        }

        if (Prng.Percent(50))
        {
            await RevokeAsync(client, id);
        }
        else if (ttl != LongSeconds && Prng.Percent(60))
        {
            await RenewLateAsync(client, id, TimeSpan.FromSeconds(Math.Max(ttl, 2)));
        }
    }

    // Renews again and again while the lease expires.
    private async Task RenewLateAsync(SimClient client, long id, TimeSpan ttl)
    {
        await RenewAsync(client, [id]);
        await side.PauseAsync(ttl);
        var interval = Prng.WildTime(3, 60);
        for (var left = 16; left > 0 && !side.IsWindingDown && side.Model.Leases.Live(id) is not null; left--)
        {
            side.Start(() => RenewAsync(client, [id]));
            await side.PauseAsync(interval);
        }
    }

    // Others go on renewing it meanwhile.
    private async Task RevokeAsync(SimClient client, long id)
    {
        await client.WriteAsync(new LeaseRevokeRequest { ID = id });
        await Task.WhenAll(side.Serving.Where(_ => Prng.Percent(60)).Select(link => RenewAsync(client, [id], link)).Append(TimesAsync(client, id)));
    }

    private async Task TimesAsync(SimClient client, long id)
    {
        var mayBeStale = side.Leases.HasDeposedLeader();
        var call = side.Encoded(client.NewCall(new LeaseTimeToLiveRequest { ID = id, Keys = Prng.Percent(60) }));
        if (await side.CallAsync(call))
        {
            side.Leases.CheckTimes(call, call.Response<LeaseTimeToLiveResponse>(), mayBeStale);
        }
    }

    // Some checks are made when the stream is opened.
    private static ClientCall Admitted(ClientCall request, ClientCall stream)
    {
        request.LocalIndex = stream.LocalIndex;
        return request;
    }
}

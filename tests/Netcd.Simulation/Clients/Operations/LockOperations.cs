using Google.Protobuf;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Proto.Auth;
using Netcd.Proto.Election;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Lock;
using Netcd.Proto.Mvcc;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients.Operations;

/// <summary>
/// Locks and elections. The oldest key under a name holds it, so there is one holder at a time if everybody who is told
/// so had the oldest key.
/// </summary>
internal sealed class LockOperations(ClientSide side, LeaseOperations leases)
{
    private const int OpenMax = 6;

    private static readonly ApiMethod Observe = ApiMethod.Named("Observe");
    private static readonly ByteString LockName = ByteString.CopyFromUtf8("x-lock");
    private static readonly ByteString ElectionName = ByteString.CopyFromUtf8("x-vote");

    private int _open;
    private int _waiters;

    private Prng Prng => side.Prng;

    private EtcdModel Model => side.Model;

    /// <summary>Whether a key is one of a lock or an election.</summary>
    public static bool Owns(ByteString key) => key.Span.StartsWith("x-"u8);

    /// <summary>The put that a lock or a campaign makes in its caller's name; null for other requests.</summary>
    public static PutRequest? PutOf(IMessage request) => request switch
    {
        LockRequest wait => new PutRequest { Key = KeyOf(wait.Name, wait.Lease) },
        CampaignRequest wait => new PutRequest { Key = KeyOf(wait.Name, wait.Lease) },
        _ => null,
    };

    public Task LockAsync() => InBackground(LockOnceAsync);

    public Task ElectAsync() => InBackground(Prng.Next(6) switch { 0 => ObserveAsync, 1 => LeaderAsync, _ => CampaignAsync });

    private static ByteString KeyOf(ByteString name, long lease) =>
        ByteString.CopyFromUtf8($"{name.ToStringUtf8()}/{(lease < 0 ? "-" : "")}{Math.Abs(lease):x}");

    private Task InBackground(Func<SimClient, Task> work)
    {
        if (_open < OpenMax)
        {
            _open++;
            side.Start(async () =>
            {
                await work(new SimClient(side, side.Root));
                _open--;
            });
        }

        return Task.CompletedTask;
    }

    private KeyValue? Oldest(ByteString name, long revision) => Model.Keys
        .Read(new ModelRange(ByteString.CopyFrom([.. name.Span, (byte)'/']), ByteString.CopyFrom([.. name.Span, (byte)'0'])), revision)
        .MinBy(static record => record.CreateRevision);

    private ClientCall NewWait(SimClient client, IMessage request, ApiMethod? method = null, SimCaller? caller = null)
    {
        var call = client.NewCall(request, method, caller: caller);
        call.Patience ??= Prng.WildTime(300, 6000);
        return call;
    }

    // The errors of the calls that a lock makes on behalf of its client.
    private bool HasReason(ClientCall call, Status status, ByteString key, long lease) =>
        (status == ModelErrors.LeaseNotFound && side.Leases.WasMissing(lease, call.SentIndex))
        || ((status == ModelErrors.SessionExpired || status == ModelErrors.ElectionNotLeader) && WasDeleted(key, call))
        || (status == ModelErrors.Compacted && Model.Now.CompactRevision > Model[call.SentIndex].Revision)
        || (status == ModelErrors.NoSpace && (side.Judge.IsQuotaSmall || Model.AnySince(call.LocalIndex, static moment => moment.Has(AlarmType.Nospace))))
        || (status == ModelErrors.Corrupt && Model.AnySince(call.LocalIndex, static moment => moment.Has(AlarmType.Corrupt)))
        || (status.Message == "lost watcher waiting for delete" && side.Judge.IsExcused(call))
        || (status.Code == StatusCode.FailedPrecondition && side.Judge.HasAuthChanged(call));

    private bool WasDeleted(ByteString key, ClientCall call) => Model.AnySince(call.SentIndex + 1, moment =>
        Model.Keys.EventsAt(moment.Revision).Exists(change => change.Type == Event.Types.EventType.Delete && change.Kv.Key == key));

    // Sometimes a new user, who loses all rights soon.
    private async Task<SimCaller> DrawWaiterAsync(SimClient client)
    {
        if (!Model.Now.Auth.IsEnabled || !Prng.Percent(50))
        {
            return client.Caller;
        }

        var name = $"waiter{++_waiters}";
        await client.WriteAsync(new AuthUserAddRequest { Name = name, Options = new UserAddOptions { NoPassword = true } });
        await client.WriteAsync(new AuthUserGrantRoleRequest { User = name, Role = ModelAuth.Root });
        side.Start(async () =>
        {
            await side.PauseAsync(Prng.WildTime(5, 500));
            await client.WriteAsync(new AuthUserDeleteRequest { Name = name });
        });
        return new SimCaller(name);
    }

    private async Task<bool> WaitAsync(ClientCall call, ByteString key, long lease)
    {
        var hasWon = await side.CallAsync(call, status => HasReason(call, status, key, lease));

        // Only a fault or an alarm can keep the member from deleting the key of a caller that it no longer admits.
        if (call.Status?.Message == ModelErrors.PermissionDenied.Message
            && !side.Judge.IsExcused(call) && !Model.AnySince(call.LocalIndex, static moment => moment.Has(AlarmType.Corrupt)))
        {
            side.World.Tally.Add("waiters that lose their rights");
            side.Judge.Require(Model.Keys.Get(key, Model.Now.Revision) is null, call, "has failed, but its key is still in line");
        }

        return hasWon;
    }

    private async Task LockOnceAsync(SimClient client)
    {
        if (await leases.GrantAsync(client, Prng.Wild(2, LeaseOperations.ShortSecondsMax)) is not (not 0 and var lease))
        {
            return;
        }

        var key = KeyOf(LockName, lease);
        var call = NewWait(client, new LockRequest { Name = LockName, Lease = lease }, caller: await DrawWaiterAsync(client));
        if (!await WaitAsync(call, key, lease))
        {
            return;
        }

        side.Judge.Count(call);
        var holder = Oldest(LockName, call.Header?.Revision ?? 0)?.Key;
        if (call.Response<LockResponse>().Key != key || holder != key)
        {
            side.Judge.Fail("one holder", call, $"has succeeded at revision {call.Header?.Revision}, at which {holder?.ToStringUtf8() ?? "nobody"} holds the lock");
        }

        await side.PauseAsync(Prng.WildTime(1, 1500));
        var unlock = client.NewCall(new UnlockRequest { Key = key });
        if (Prng.Percent(85) && await side.CallAsync(unlock, status => HasReason(unlock, status, key, lease)))
        {
            side.Judge.Count(unlock);
            side.Judge.Require(Model.Keys.Get(key, unlock.Header?.Revision ?? 0) is null, unlock, "the key is still there");
        }
    }

    private async Task CampaignAsync(SimClient client)
    {
        if (await leases.GrantAsync(client, Prng.Wild(2, LeaseOperations.ShortSecondsMax)) is not (not 0 and var lease))
        {
            return;
        }

        var key = KeyOf(ElectionName, lease);
        var call = NewWait(client, new CampaignRequest { Name = ElectionName, Lease = lease, Value = key }, caller: await DrawWaiterAsync(client));
        if (!await WaitAsync(call, key, lease))
        {
            return;
        }

        side.Judge.Count(call);
        var leader = call.Response<CampaignResponse>().Leader;
        if (!Model.AnySince(call.SentIndex, moment => Oldest(ElectionName, moment.Revision) is { } first && first.Key == key && first.CreateRevision == leader.Rev))
        {
            side.Judge.Fail("one holder", call, $"has succeeded with {MessageText.Of(leader)}, which never led");
        }

        await side.PauseAsync(Prng.WildTime(1, 3000));
        var value = ByteString.CopyFromUtf8($"{call.Number}");
        var proclaim = client.NewCall(new ProclaimRequest { Leader = leader, Value = value });
        if (await side.CallAsync(proclaim, status => HasReason(call, status, key, lease)))
        {
            side.Judge.Count(proclaim);
            var record = Model.Keys.Get(key, proclaim.Header?.Revision ?? 0);
            side.Judge.Require(record?.Value == value && record.CreateRevision == leader.Rev, proclaim, "the leader lacks the value");
        }

        var resign = client.NewCall(new ResignRequest { Leader = leader });
        if (Prng.Percent(85) && await side.CallAsync(resign, status => HasReason(resign, status, key, lease)))
        {
            side.Judge.Count(resign);
            side.Judge.Require(Model.Keys.Get(key, resign.Header?.Revision ?? 0) is null, resign, "the key is still there");
        }
    }

    private async Task LeaderAsync(SimClient client)
    {
        var call = client.NewCall(new LeaderRequest { Name = ElectionName });
        call.IsLinearizable = true;
        if (await side.CallAsync(call, status =>
            status == ModelErrors.ElectionNoLeader && Model.AnySince(call.FirstIndex, moment => Oldest(ElectionName, moment.Revision) is null)))
        {
            side.Judge.Expect("one holder", call, ModelAnswer.Of(new LeaderResponse { Kv = Oldest(ElectionName, call.Header?.Revision ?? 0) }));
        }
    }

    private async Task ObserveAsync(SimClient client)
    {
        var call = NewWait(client, new LeaderRequest { Name = ElectionName }, Observe);
        new SimStreamCall(side.Network, call, message =>
        {
            var response = LeaderResponse.Parser.ParseFrom(message.Bytes);
            side.Judge.Count(call);
            if (!response.Kv.Equals(Oldest(ElectionName, response.Kv.ModRevision)) && !response.Kv.Equals(Oldest(ElectionName, response.Header.Revision)))
            {
                side.Judge.Fail("one holder", call, $"{MessageText.Of(response)} did not lead");
            }
        }).SendOnly();
        await call.Ended;
        side.Succeeded(call);
    }
}

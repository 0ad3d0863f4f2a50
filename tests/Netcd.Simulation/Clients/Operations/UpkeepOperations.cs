using Google.Protobuf;
using Netcd.Base;
using Netcd.Disk;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Insight;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;

using static Netcd.Proto.EtcdServer.AlarmRequest.Types;

namespace Netcd.Simulation.Clients.Operations;

/// <summary>Defragmentation, erasure, hashes, status, lists of clients, and alarms.</summary>
internal sealed class UpkeepOperations(ClientSide side, KeyRequests requests)
{
    private readonly Dictionary<(long Compacted, long Revision, bool IsOfCompaction), uint> _hashes = [];
    private int _defragmentations;

    private Prng Prng => side.Prng;

    private EtcdModel Model => side.Model;

    public async Task DefragmentAsync(SimClient client)
    {
        // It fails only if the disk does, or if the member stops.
        var call = client.NewRootCall(new DefragmentRequest());
        if (TakeTurn(client) && await side.CallAsync(call, status => status.Code == StatusCode.Unknown
            && (call.Link.Run.Disk.Failures > 0 || !call.Link.Run.IsOpen || call.Link.Run.Member.State.IsQuarantined)))
        {
            side.Judge.Count(call);
        }
    }

    /// <summary>Overwrites a value, compacts, and searches all that a member's disk holds after its erasure.</summary>
    public async Task EraseAsync(SimClient client)
    {
        if (!TakeTurn(client))
        {
            return;
        }

        var (key, secret) = (requests.Key(), ByteString.CopyFromUtf8($"<secret {_defragmentations} of an erasure>"));
        var written = await side.WriteAsync(client.NewRootCall(new PutRequest { Key = key, Value = secret }));
        var replaced = await side.WriteAsync(client.NewRootCall(new PutRequest { Key = key }));
        var revision = Model.Now.Revision;
        await side.WriteAsync(client.NewRootCall(new CompactionRequest { Revision = revision }));
        var isCompacted = written is not null && replaced is not null && Model.Now.CompactRevision >= revision;
        side.Log.MayErase = true;

        // Without a fault, it fails only beside another erasure, or a snapshot that may bring the value back.
        var call = client.NewRootCall(new EraseRequest());
        var run = call.Link.Run;
        if (!await side.CallAsync(call, status => status.Code == StatusCode.Unknown
            && (side.Judge.IsExcused(call) || run.Disk.Failures > 0 || !run.IsOpen || run.SnapshotAt >= call.SentAt
                || status.Message == "an earlier erasure still runs")))
        {
            return;
        }

        side.Judge.Count(call);
        if (isCompacted && run is { IsUp: true, Member.State.IsQuarantined: false } && !(run.SnapshotAt >= call.SentAt))
        {
            side.World.Tally.Add("searches for an erased value");
            var kept = call.Response<EraseResponse>().Kept;
            var found = new[] { run.Disk.Kill(), run.Disk.CrashKeepNothing() }.SelectMany(disk => Find(disk, "/data", secret))
                .Where(path => !kept.Any(one => path.StartsWith(one, StringComparison.Ordinal))).ToList();
            side.Judge.Require(found.Count == 0, call, $"an erased value is in {string.Join(", ", found)}");
        }
    }

    public Task HashAsync(SimClient client)
    {
        var revision = Prng.Percent(40) ? 0 : requests.Revision();
        return Task.WhenAll(side.Serving.Where(_ => Prng.Percent(70))
            .Select(link => HashAsync(client.NewRootCall(new HashKVRequest { Revision = revision }, link))));
    }

    public async Task HashAsync(ClientCall call)
    {
        var asked = ((HashKVRequest)call.Request).Revision;
        if (!await side.CallAsync(call, status => (status == ModelErrors.Future && asked > Model[call.LocalIndex].Revision)
            || (status == ModelErrors.Compacted && asked > 0 && asked <= Model.Now.CompactRevision)
            || (status.Code == StatusCode.DataLoss && call.Link.Run.Member.State.IsQuarantined)))
        {
            return;
        }

        // A hash is of the bytes that the member has. That is how operators find damage.
        if (side.World.DatabaseDamages.MayHashDamage(call.Link.Run.Machine) || call.Link.Run.HasHadDamage)
        {
            return;
        }

        side.Judge.Count(call);
        var response = call.Response<HashKVResponse>();
        var (compacted, revision) = (response.CompactRevision, response.HashRevision);

        // At the revision of a compaction, etcd returns the hash that it has computed for that compaction.
        var isPossible = revision == (asked == 0 ? call.Header?.Revision : asked) && compacted <= revision && revision <= Model.Now.Revision
            && Model.AnySince(asked > 0 && asked <= Model.Now.CompactRevision ? 0 : call.LocalIndex, moment => moment.CompactRevision == compacted);
        if (!isPossible)
        {
            side.Judge.Fail("hash", call, $"the store was never in the state {MessageText.Of(response)}");
            return;
        }

        // etcd's hash of a revision that writes a key twice has no simple rule. Members must agree on each kind of it all the same.
        uint Expected(bool isOfCompaction) => _hashes.TryGetValue((compacted, revision, isOfCompaction), out var known) ? known
            : _hashes[(compacted, revision, isOfCompaction)] = Model.Keys.HasDoubleWrites ? response.Hash : ModelHash.Of(Model.Keys, compacted, revision, isOfCompaction);

        var expected = Expected(isOfCompaction: false);
        if (response.Hash != expected && !(revision <= Model.Now.CompactRevision && response.Hash == Expected(isOfCompaction: true)))
        {
            side.Judge.Fail("hash", call, $"expected {expected}, got {MessageText.Of(response)}");
        }
    }

    public async Task StatusAsync(SimClient client)
    {
        var call = client.NewCall(new StatusRequest());
        if (await side.CallAsync(call))
        {
            side.Judge.Count(call);
            var status = call.Response<StatusResponse>();
            var alarms = status.Errors.Count(static error => error.Contains("alarm:", StringComparison.Ordinal));
            side.Judge.Require(
                (int)status.RaftAppliedIndex >= call.LocalIndex && (int)status.RaftAppliedIndex <= Model.Index && status.DbSizeInUse <= status.DbSize
                && Model.AnySince(call.LocalIndex, moment => moment.Alarms.Count == alarms),
                call,
                $"{MessageText.Of(status)} cannot be");
        }
    }

    public async Task ClientsAsync(SimClient client)
    {
        var request = new ClientsRequest { SampleMillis = Prng.Wild(1, 500), Limit = Prng.Next(0, 4), Order = ClientsRequest.Types.Order.Lag };
        var call = client.NewRootCall(request);
        var before = call.Link.Connections.ToDictionary(static one => $"{one.Address}", static one => one.Requests, StringComparer.Ordinal);
        if (!await side.CallAsync(call, static status => status.Code == StatusCode.ResourceExhausted))
        {
            return;
        }

        side.Judge.Count(call);
        var response = call.Response<ClientsResponse>();
        var now = call.Link.Connections.ToDictionary(static one => $"{one.Address}", StringComparer.Ordinal);
        var isPossible = response.Clients.Count + response.More is var all && all >= before.Count && all <= now.Count
            && response.Clients.Count == (request.Limit == 0 ? all : Math.Min(all, request.Limit))
            && response.Clients.SequenceEqual(response.Clients.OrderByDescending(static one => one.Lag))
            && response.Clients.All(one => one.Requests >= 0 && one.Requests <= now[one.Address].Requests - before.GetValueOrDefault(one.Address)
                && one.Certificate == now[one.Address].Certificate && one.SlowWatchers >= 0 && one.SlowWatchers <= one.Watchers
                && one.Lag >= 0 && one.Lag <= Model.Now.Revision);
        side.Judge.Require(isPossible, call, $"{MessageText.Of(response)} cannot be");
    }

    /// <summary>Lists alarms, or raises one.</summary>
    public Task AlarmAsync(SimClient client) => side.WriteAsync(client.NewRootCall(Prng.Percent(70)
        ? new AlarmRequest { Alarm = (AlarmType)Prng.Next(3) }
        : new AlarmRequest { Action = (AlarmAction)Prng.Next(1, 2), Alarm = (AlarmType)Prng.Next(1, 2), MemberID = Prng.Pick(Model.Now.Members.All).Id }));

    /// <summary>Makes room as etcd's manual says, and disarms all alarms.</summary>
    public async Task DisarmAsync(SimClient client)
    {
        if (side.Judge.IsQuotaSmall && Model.Now.Has(AlarmType.Nospace) && !side.IsWindingDown)
        {
            await side.WriteAsync(client.NewRootCall(requests.Delete(requests.Span())));
            await side.WriteAsync(client.NewRootCall(new CompactionRequest { Revision = Model.Now.Revision, Physical = true }));
            await Task.WhenAll(side.Serving.Select(_ => DefragmentAsync(client)));
        }

        foreach (var alarm in Model.Now.Alarms)
        {
            var request = new AlarmRequest { Action = AlarmAction.Deactivate, Alarm = alarm.Alarm, MemberID = alarm.MemberID };
            await side.WriteAsync(side.NewCall(side.Root, client.NextLink(), request));
        }
    }

    private static IEnumerable<string> Find(IDisk disk, string path, ByteString text)
    {
        if (disk.DirectoryExists(path))
        {
            return disk.List(path).SelectMany(name => Find(disk, $"{path}/{name}", text));
        }

        using var file = disk.Open(path, DiskOpenMode.Read);
        var contents = new byte[file.Length];
        return contents.AsSpan(0, BadSector.ReadAround(file, 0, contents)).IndexOf(text.Span) >= 0 ? [path] : [];
    }

    // Defragmentations are dear, so they are few, and spread over the run. Some are kept for clients that rush.
    private bool TakeTurn(SimClient client)
    {
        var isAllowed = _defragmentations < (client.Home is null ? 3 : 14) + (10 * (side.World.Now / side.World.Setup.Duration));
        _defragmentations += isAllowed ? 1 : 0;
        return isAllowed;
    }
}

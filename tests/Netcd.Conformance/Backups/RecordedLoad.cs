using Google.Protobuf;
using Netcd.Base;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>
/// Writes to a cluster at random, and records the state of every revision by reading it. It uses no watch, so the model
/// shares nothing with the backup.
/// </summary>
internal sealed class RecordedLoad(EtcdCluster cluster, Prng random)
{
    private const int Keys = 24;

    private readonly List<long> _leases = [];
    private DateTimeOffset _readAt = DateTimeOffset.UtcNow;

    /// <summary>Each revision's keys, with the times between which it was written.</summary>
    public SortedDictionary<long, Recorded> States { get; } = new() { [1] = new([], default, default) };

    /// <summary>The time to live of every lease that was requested.</summary>
    public Dictionary<long, long> Ttls { get; } = [];

    public long Revision { get; private set; } = 1;

    private V3Client Client => cluster.Running.First().Client;

    public async Task RunAsync(TimeSpan duration)
    {
        for (var end = DateTimeOffset.UtcNow + duration; DateTimeOffset.UtcNow < end;)
        {
            try
            {
                await StepAsync();
            }
            catch (Exception problem) when (EtcdCluster.IsLost(problem))
            {
                // Its lease has expired, or the leader is gone. The reads show what has happened.
            }

            await RecordAsync();
            await Task.Delay(random.Next(0, duration.TotalSeconds > 10 ? 400 : 40));
        }
    }

    /// <summary>Reads all revisions that are not recorded yet.</summary>
    public Task RecordAsync() => Eventually.UntilAsync("the cluster cannot be read", async () =>
    {
        try
        {
            await ReadAsync();
            return true;
        }
        catch (Exception problem) when (EtcdCluster.IsLost(problem))
        {
            return false;
        }
    });

    public async Task CompactAsync()
    {
        await RecordAsync();
        await Client.CompactAsync(Revision);
    }

    public async Task<SortedDictionary<long, long>> LeasesAsync()
    {
        await RecordAsync();
        return new((await Client.LeasesAsync()).Leases.ToDictionary(static lease => lease.ID, lease => Ttls[lease.ID]));
    }

    private async Task ReadAsync()
    {
        var start = DateTimeOffset.UtcNow;
        var latest = (await Client.EverythingAsync()).Header.Revision;
        var end = DateTimeOffset.UtcNow;
        for (; Revision < latest; Revision++)
        {
            States[Revision + 1] = new Recorded([.. (await Client.EverythingAsync(Revision + 1)).Kvs], _readAt, end);
        }

        _readAt = start;
    }

    private async Task StepAsync()
    {
        switch (random.Next(0, 19))
        {
            case 0 or 1:
                // Some expire while the test runs, and some outlast it.
                var id = (Ttls.Count + 1L) * (random.Percent(20) ? -1 : 1);
                Ttls[id] = random.Percent(60) ? random.Next(2, 4) : random.Next(1000, 2000);
                _leases.Add(id);
                await Client.GrantAsync(Ttls[id], id);
                break;
            case 2 when _leases.Count > 0:
                await Client.RevokeAsync(AnyLease());
                break;
            case 3 or 4:
                await Client.DeleteAsync(
                    new DeleteRangeRequest { Key = AnyKey(), RangeEnd = random.Percent(20) ? AnyKey() : ByteString.Empty });
                break;
            case 5 or 6 or 7:
                var puts = Enumerable.Range(0, 4).Select(_ => AnyPut()).DistinctBy(static put => put.Key);
                var gone = new DeleteRangeRequest { Key = AnyKey() };
                await Client.TxnAsync(new TxnRequest
                {
                    Success =
                    {
                        new RequestOp { RequestDeleteRange = gone },
                        puts.Where(put => put.Key != gone.Key).Select(static put => new RequestOp { RequestPut = put }),
                    },
                });
                break;
            default:
                await Client.PutAsync(AnyPut());
                break;
        }
    }

    private long AnyLease() => _leases[random.Next(Math.Max(0, _leases.Count - 4), _leases.Count - 1)];

    private ByteString AnyKey() => ByteString.CopyFrom([(byte)(random.Next(0, Keys - 1) * 11), 0xff, (byte)'k']);

    private PutRequest AnyPut() => new()
    {
        Key = AnyKey(),
        Value = ByteString.CopyFrom(
            [.. Enumerable.Range(0, random.Percent(3) ? 9000 : random.Next(0, 40)).Select(_ => (byte)random.Next(0, 255))]),
        Lease = _leases.Count > 0 && random.Percent(30) ? AnyLease() : 0,
    };

    internal sealed record Recorded(List<KeyValue> Keys, DateTimeOffset NotBefore, DateTimeOffset NotAfter);
}

using System.Diagnostics;
using Google.Protobuf;
using Netcd.Load.Polling;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Kubernetes;

/// <summary>
/// Writes the Event objects of Kubernetes, which share leases and have no watch. They live for seconds instead of an
/// hour, so that leases expire during a short run.
/// </summary>
internal sealed class ImitatedEvents(ImitatedStorage storage)
{
    private const int TtlSeconds = 7;
    private const int ValueBytes = 600;

    private readonly PolledGoConnection _connection = storage.Connect();
    private readonly ObjectCodec _codec = new($"{storage.Root}events/");
    private readonly List<(long Id, long Granted)> _leases = [];
    private int _created;

    /// <summary>Grants the lease for the objects that follow.</summary>
    public async Task GrantAsync()
    {
        var lease = await storage.CallAsync<LeaseGrantResponse>(
            _connection, "Lease/LeaseGrant", new LeaseGrantRequest { TTL = TtlSeconds });
        _leases.Add((lease.ID, Stopwatch.GetTimestamp()));
    }

    public async Task CreateAsync()
    {
        var (key, value) = (Key(_leases.Count - 1, _created++), storage.NewValue(ValueBytes).ToByteString());
        var answer = await storage.WriteIfAsync(_connection, key, 0, value, _leases[^1].Id);
        LoadException.ThrowUnless(answer.Succeeded, "the creation of a new key had a conflict");
    }

    /// <summary>Checks that the server deletes the keys of the leases that have expired by now.</summary>
    public async Task VerifyAsync()
    {
        var expired = _leases.Count(lease => Stopwatch.GetElapsedTime(lease.Granted).TotalSeconds > TtlSeconds);
        var request = new RangeRequest { Key = Key(0, 0), RangeEnd = Key(expired, 0), CountOnly = true };
        var clock = Stopwatch.StartNew();
        while (expired > 0 && (await storage.RangeAsync(_connection, request, _codec)).Count > 0)
        {
            LoadException.ThrowUnless(clock.Elapsed.TotalSeconds < TtlSeconds, "keys outlive their leases");
            await storage.Loop.DelayAsync(0.1);
        }
    }

    private ByteString Key(int lease, int number) =>
        ByteString.CopyFromUtf8($"{_codec.Prefix}namespace-{lease:d7}/object.{number:x16}");
}

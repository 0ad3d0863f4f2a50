using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Salvage;

/// <summary>Seeded writes like those of an API server, with conflicts, and some that other clients make.</summary>
internal sealed class ObjectWrites(int seed)
{
    private static readonly string[] Kinds = ["pods", "secrets", "configmaps", "events", "example.com/widgets"];

    private readonly Random _random = new(seed);
    private readonly Dictionary<string, long> _revisions = new(StringComparer.Ordinal);
    private readonly List<long> _leases = [];
    private long _revision;
    private long _compactAt;
    private int _count;

    public static Task<TxnResponse> ChangeAsync(V3Client client, string key, long revision, string? value, long lease = 0) => client.TxnAsync(new TxnRequest
    {
        Compare = { new Compare { Key = V3Client.Bytes(key), Target = Compare.Types.CompareTarget.Mod, ModRevision = revision } },
        Success =
        {
            value is null
                ? new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = V3Client.Bytes(key) } }
                : new RequestOp { RequestPut = new PutRequest { Key = V3Client.Bytes(key), Value = V3Client.Bytes(value), Lease = lease } },
        },
        Failure = { new RequestOp { RequestRange = new RangeRequest { Key = V3Client.Bytes(key) } } },
    });

    public static Task<TxnResponse> PutIfAsync(V3Client client, string compared, string expected, string key, string value) => client.TxnAsync(new TxnRequest
    {
        Compare = { new Compare { Key = V3Client.Bytes(compared), Target = Compare.Types.CompareTarget.Value, Value = V3Client.Bytes(expected) } },
        Success = { new RequestOp { RequestPut = new PutRequest { Key = V3Client.Bytes(key), Value = V3Client.Bytes(value) } } },
    });

    public async Task RunAsync(V3Client client, int count)
    {
        for (var end = _count + count; _count < end; _count++)
        {
            if (_count % 400 == 0)
            {
                await (_compactAt > 0 ? client.CompactAsync(_compactAt, physical: true) : Task.CompletedTask);
                _compactAt = _revision;
            }

            if (_count % 150 == 0)
            {
                _leases.Add((await client.GrantAsync(7200)).ID);
                await (_leases.Count > 4 ? client.RevokeAsync(_leases[^5]) : Task.CompletedTask);
            }

            await StepAsync(client, _random.Next(100));
        }
    }

    private Task StepAsync(V3Client client, int choice) => choice switch
    {
        < 8 => client.PutAsync($"/app/{_random.Next(8)}/{_random.Next(10)}", choice < 2 ? "same" : Value()),
        8 when _random.Next(4) == 0 && $"/app/{_random.Next(8)}/" is var prefix =>
            client.DeleteAsync(new DeleteRangeRequest { Key = V3Client.Bytes(prefix), RangeEnd = V3Client.PrefixEnd(prefix) }),
        _ => ChangeObjectAsync(client, choice),
    };

    private async Task ChangeObjectAsync(V3Client client, int choice)
    {
        // The names move on, so that old objects stay as they are.
        var kind = Kinds[_random.Next(Kinds.Length)];
        var key = $"/registry/{kind}/default/o{(_count / 20) + _random.Next(30)}";
        var known = _revisions.GetValueOrDefault(key);
        var answer = await ChangeAsync(client, key, known, known > 0 && choice < 30 ? null : Value(), kind == "events" ? _leases[^1] : 0);
        _revision = answer.Header.Revision;
        _revisions[key] = answer.Succeeded && !(known > 0 && choice < 30) ? _revision : 0;
        if (answer.Succeeded && choice >= 90)
        {
            Assert.False((await ChangeAsync(client, key, known, Value())).Succeeded);
        }
    }

    private string Value() => $"{_count}:" + new string(_random.GetItems<char>("abcdefghijklmnop", _random.Next(10) == 0 ? _random.Next(3000, 12000) : _random.Next(50, 900)));
}

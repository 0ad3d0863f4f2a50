using Google.Protobuf;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Comparison;

/// <summary>A load for <see cref="PeakSizeMeter"/>. Every program gets the same requests.</summary>
/// <param name="Title">The name of its row.</param>
/// <param name="Round">Returns the writes of a round. Round 0 fills the store.</param>
internal sealed record SizeShape(string Title, Func<int, Random, IEnumerable<IMessage>> Round)
{
    private const int PutsPerTransaction = 120;
    private const int TransactionBytesMax = 1_000_000;
    private const int LeasesPerRound = 100;

    public static SizeShape[] All { get; } =
    [
        new("large values: 1,200 of 32 kB, 600 updates a round", Updates(1200, 32_000, 600)),
        new("small values: 80,000 of 200 B, 40,000 updates a round", Updates(80_000, 200, 40_000)),
        new("hot keys: 60 of 300 B, between 4,000 new values of 3 kB a round", HotKeys),
        new("scattered updates: 40,000 of 1 kB, 4,000 updates a round", Updates(40_000, 1000, 4000)),
        new("leases: 100 with 12,000 keys of 1 kB a round, half of them revoked", Leases),
    ];

    private static Func<int, Random, IEnumerable<IMessage>> Updates(int keys, int valueBytes, int updates) =>
        (round, random) =>
        {
            var numbers = Enumerable.Range(0, keys).ToArray();
            random.Shuffle(numbers);
            var puts = numbers.Take(round == 0 ? keys : updates).Select(key => Put($"k/{key}", valueBytes));
            return Transactions(puts, Math.Min(PutsPerTransaction, TransactionBytesMax / valueBytes));
        };

    private static IEnumerable<IMessage> HotKeys(int round, Random random) => Transactions(Enumerable.Range(0, 4000)
        .SelectMany(number => new[] { Put($"object/{round}/{number}", 3000), Put($"hot/{number % 60}", 300) }));

    private static IEnumerable<IMessage> Leases(int round, Random random)
    {
        var ids = Enumerable.Range(1 + (round * LeasesPerRound), LeasesPerRound).ToArray();
        var puts = Enumerable.Range(0, 12_000)
            .Select(number => Put($"event/{round}/{number}", 1000, ids[random.Next(ids.Length)]));
        return ids.Select(static IMessage (id) => new LeaseGrantRequest { ID = id, TTL = 3600 })
            .Concat(Transactions(puts))
            .Concat(ids.Where(static id => id % 2 == 0).Select(static id => new LeaseRevokeRequest { ID = id }));
    }

    private static IEnumerable<IMessage> Transactions(IEnumerable<RequestOp> puts, int size = PutsPerTransaction) =>
        puts.Chunk(size).Select(static chunk => new TxnRequest { Success = { chunk } });

    private static RequestOp Put(string key, int valueBytes, long lease = 0) => new()
    {
        RequestPut = new PutRequest
        {
            Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(new byte[valueBytes]), Lease = lease,
        },
    };
}

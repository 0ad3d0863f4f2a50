using Google.Protobuf;
using Netcd.Api.Validation;
using Netcd.Proto.EtcdServer;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Tests.Validation;

public sealed class TxnOverlapTests
{
    [Fact]
    public void Random_transactions_are_judged_as_by_comparing_all_pairs()
    {
        var refused = 0;
        for (var seed = 0; seed < 20_000; seed++)
        {
            var request = RandomTxn(new Random(seed), depth: 3);
            var isFine = Pairs(request.Success, [], []) && Pairs(request.Failure, [], []);
            Assert.True(isFine == (TxnOverlap.Check(TxnRequestView.Parse(request.ToByteArray())) is null), $"{request}");
            refused += isFine ? 0 : 1;
        }

        Assert.InRange(refused, 4_000, 16_000);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(128)]
    [InlineData(129)]
    public void A_batch_of_puts_is_sorted_only_if_it_is_long_and_refused_only_if_a_key_repeats(int count)
    {
        var request = new TxnRequest { Success = { Enumerable.Range(0, count).Select(number => Put($"k{number}")) } };
        Assert.Null(TxnOverlap.Check(TxnRequestView.Parse(request.ToByteArray()), out var steps));
        Assert.Equal(count > 128, steps > 0);

        request.Success[count - 1] = Put("k0");
        Assert.NotNull(TxnOverlap.Check(TxnRequestView.Parse(request.ToByteArray())));
    }

    [Theory]
    [InlineData("flat")]
    [InlineData("wide")]
    [InlineData("deep on the left")]
    [InlineData("deep on the right")]
    public void Ten_times_the_operations_take_at_most_fifteen_times_the_work(string shape)
    {
        var (small, large) = (Steps(shape, 5_000), Steps(shape, 50_000));

        Assert.InRange(large, 50_000, 15 * small);
        Assert.InRange(large, 0, 50_000 * 60);
    }

    private static long Steps(string shape, int count)
    {
        List<RequestOp> operations =
        [
            .. Enumerable.Range(0, count).Select(i => i % 2 == 0 ? Delete($"{i:d6}", $"{i:d6}z") : Put($"{i:d6}")),
        ];
        while (shape == "wide" && operations.Count > 38)
        {
            operations = [.. operations.Chunk(38).Select(chunk => Nested(chunk, []))];
        }

        for (var level = 0; level < 90 && shape.StartsWith("deep", StringComparison.Ordinal); level++)
        {
            RequestOp[] other = [Put($"other{level}")];
            operations = [shape == "deep on the left" ? Nested(operations, other) : Nested(other, operations)];
        }

        var request = new TxnRequest { Success = { operations } };
        Assert.Null(TxnOverlap.Check(TxnRequestView.Parse(request.ToByteArray()), out var steps));
        return steps;
    }

    // The rule in its plain form. The lists get what the operations put and delete.
    private static bool Pairs(IList<RequestOp> operations, List<string> puts, List<DeleteRangeRequest> deletes)
    {
        deletes.AddRange(operations.Select(operation => operation.RequestDeleteRange).OfType<DeleteRangeRequest>());
        foreach (var nested in operations.Select(operation => operation.RequestTxn).OfType<TxnRequest>())
        {
            List<string> thenPuts = [], elsePuts = [];
            List<DeleteRangeRequest> thenDeletes = [], elseDeletes = [];
            if (!Pairs(nested.Success, thenPuts, thenDeletes) || !Pairs(nested.Failure, elsePuts, elseDeletes)
                || !thenPuts.Union(elsePuts).All(TryAdd))
            {
                return false;
            }

            deletes.AddRange([.. thenDeletes, .. elseDeletes]);
        }

        return operations.All(operation => operation.RequestPut is not { } put || TryAdd(put.Key.ToStringUtf8()));

        bool TryAdd(string key)
        {
            var isFree = !puts.Contains(key) && !deletes.Exists(delete => Covers(delete, key));
            puts.Add(key);
            return isFree;
        }
    }

    private static bool Covers(DeleteRangeRequest delete, string key) => delete.RangeEnd.IsEmpty
        ? key == delete.Key.ToStringUtf8()
        : string.CompareOrdinal(key, delete.Key.ToStringUtf8()) >= 0
            && string.CompareOrdinal(key, delete.RangeEnd.ToStringUtf8()) < 0;

    private static TxnRequest RandomTxn(Random random, int depth)
    {
        return new TxnRequest { Success = { Branch() }, Failure = { Branch() } };

        string Key() => new((char)('a' + random.Next(8)), random.Next(1, 3));

        IEnumerable<RequestOp> Branch() => Enumerable.Range(0, random.Next(4)).Select(_ => random.Next(10) switch
        {
            < 3 when depth > 0 => new RequestOp { RequestTxn = RandomTxn(random, depth - 1) },
            < 7 => Put(Key()),
            7 => Delete(Key(), ""),
            _ => Delete(Key(), random.Next(5) == 0 ? "\0" : Key()),
        });
    }

    private static RequestOp Put(string key) =>
        new() { RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8(key) } };

    private static RequestOp Delete(string key, string end) => new()
    {
        RequestDeleteRange = new() { Key = ByteString.CopyFromUtf8(key), RangeEnd = ByteString.CopyFromUtf8(end) },
    };

    private static RequestOp Nested(IEnumerable<RequestOp> success, IEnumerable<RequestOp> failure) =>
        new() { RequestTxn = new TxnRequest { Success = { success }, Failure = { failure } } };
}

using System.Text.Json;
using Netcd.Api.Tests.Support;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Api.Tests.Kv;

/// <summary>Repeats the RangeStream calls that were recorded with etcd 3.7.1.</summary>
public sealed class RecordedRangeStreamTests
{
    // Long values and the largest request are this many times smaller than in the recording, so the chunks are the same.
    private const int Scale = 50;
    private const long Lease = 77;
    private const string NoSorting = "12 RangeStream does not support custom sort orders []";

    private static readonly Dictionary<string, string> Differences = new(StringComparer.Ordinal)
    {
        // etcd sends the whole range as one chunk.
        ["limit-1"] = "0  [[10],[20],[40],[80],[160],[320],[69,849,0,699]]",

        // etcd's last chunk has twenty times the size of the largest request.
        ["mix"] = "0  [[10],[20],[40],[8],[4],[2],[2],[2],[2],[2],[2],[2],[2],[2],[2],[2],[1,849,0,105]]",

        // etcd sorts each chunk, and then repeats and loses keys.
        ["none mod"] = NoSorting,
        ["none value limit"] = NoSorting,
        ["keysonly value-target"] = NoSorting,
    };

    [Fact]
    public async Task Chunks_and_errors_are_those_of_etcd_apart_from_the_listed_differences()
    {
        using var api = await TestApi.StartAsync(options => options with { MaxRequestBytes = options.MaxRequestBytes / Scale });
        await FillAsync(api);
        using var recorded = JsonDocument.Parse(Etcd37Records.Text("outputs/3.7.1/rangestream.json"));
        var differences = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var call in recorded.RootElement.EnumerateObject())
        {
            string Part(string name) => call.Value.GetProperty(name).ToString();
            var expected = $"{Part("code")} {Part("message")} {string.Concat(Part("chunks").Where(c => !char.IsWhiteSpace(c)))}";
            if (await CallAsync(api, Convert.FromHexString(Part("request_hex"))) is var answer && answer != expected)
            {
                differences[call.Name] = answer;
            }
        }

        Assert.Equal(37, recorded.RootElement.GetPropertyCount());
        Assert.Equal(
            string.Join('\n', Differences.Select(pair => pair.ToString()).Order(StringComparer.Ordinal)),
            string.Join('\n', differences.Select(pair => pair.ToString()).Order(StringComparer.Ordinal)));
    }

    // etcd 3.7 returns 0, unless the keys are sorted by value.
    [Fact]
    public async Task Answers_with_only_keys_keep_the_lease()
    {
        using var api = await TestApi.StartAsync();
        await api.CallAsync("/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { ID = Lease, TTL = 3600 });
        await api.PutAsync("a", "1", Lease);
        var request = new RangeRequest { Key = TestApi.Bytes("a"), KeysOnly = true };
        var stream = api.Open("/etcdserverpb.KV/RangeStream");
        stream.Send(request);
        stream.HalfClose();
        var txn = await api.KvAsync("Txn", new TxnRequest { Success = { new RequestOp { RequestRange = request } } });

        RangeResponse[] answers =
        [
            await api.RangeAsync(request), (await stream.NextAsync(RangeStreamResponse.Parser)).RangeResponse,
            txn.As(TxnResponse.Parser).Responses[0].ResponseRange,
        ];
        Assert.All(answers, answer => Assert.Equal((Lease, true), (answer.Kvs[0].Lease, answer.Kvs[0].Value.IsEmpty)));
    }

    private static async Task FillAsync(TestApi api)
    {
        await api.CallAsync("/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { ID = Lease, TTL = 3600 });
        await PutAllAsync(700, i => ($"k/{i:d4}", $"v{i}"));
        await api.PutAsync("k/0005", "x", Lease);
        await api.PutAsync("k/0001", "zz");
        await api.KvAsync("DeleteRange", new DeleteRangeRequest { Key = TestApi.Bytes("k/0002") });
        await PutAllAsync(40, i => ($"big/{i:d2}", new string('v', 400_000 / Scale)));
        await PutAllAsync(75, i => ($"mix/a{i:d4}", $"v{i}"));
        await PutAllAsync(30, i => ($"mix/b{i:d2}", new string('v', 1_000_000 / Scale)));
        await api.KvAsync("Compact", new CompactionRequest { Revision = 100 });

        // The puts are proposed in this order.
        Task PutAllAsync(int count, Func<int, (string Key, string Value)> pair) =>
            Task.WhenAll(Enumerable.Range(0, count).Select(pair).Select(one => api.PutAsync(one.Key, one.Value)));
    }

    private static async Task<string> CallAsync(TestApi api, byte[] request)
    {
        var stream = api.Open("/etcdserverpb.KV/RangeStream");
        stream.Send(request);
        stream.HalfClose();
        var status = await stream.End;
        List<string> chunks = [];
        while (stream.HasMessage)
        {
            var chunk = (await stream.NextAsync(RangeStreamResponse.Parser)).RangeResponse;
            chunks.Add(chunk.Header is null
                ? $"[{chunk.Kvs.Count}]"
                : $"[{chunk.Kvs.Count},{chunk.Header.Revision},{(chunk.More ? 1 : 0)},{chunk.Count}]");
        }

        return $"{(int)status.Code} {status.Message} [{string.Join(',', chunks)}]";
    }
}

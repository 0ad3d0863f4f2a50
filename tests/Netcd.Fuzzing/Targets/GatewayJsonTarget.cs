using System.Buffers;
using Google.Protobuf;
using Netcd.Base;
using Netcd.Proto.EtcdServer;
using Netcd.Web.Gateway;
using Netcd.Web.Gateway.Json;

namespace Netcd.Fuzzing.Targets;

/// <summary>The body of a request to the JSON gateway. The first byte selects its type.</summary>
internal sealed class GatewayJsonTarget() : FuzzTarget("gateway-json", inputBytesMax: 160)
{
    private const int MessageBytesMax = 4096;

    private readonly ArrayBufferWriter<byte> _json = new();
    private readonly Lazy<GatewayMessageShape[]> _shapes =
        new(() => [.. SeedMessages.Requests.Select(type => GatewayMessageShape.Of(type, []))]);

    public override IEnumerable<byte[]> Seeds()
    {
        var prng = new Prng(1);
        foreach (var (index, type) in SeedMessages.Requests.Index())
        {
            for (var i = 0; i < (type.Name is "TxnRequest" or "WatchRequest" ? 8 : 1); i++)
            {
                var message = SeedMessages.Filled(type, prng, depth: 2);
                yield return [(byte)index, .. Write(_shapes.Value[index], message)];
            }
        }

        var watch = (byte)Array.IndexOf(SeedMessages.Requests, WatchRequest.Descriptor);
        yield return [watch, .. """{"create_request":{"filters":["NOPUT",1]}}"""u8];
        yield return [0, .. """ {"x":[null,{},-1.5e+3,false,"\ud83d\ude00\t"],"rangeEnd":"-_8=","limit":1.0e2,"key":null}"""u8];
    }

    protected override bool Run(byte[] input)
    {
        var index = input[0] % SeedMessages.Requests.Length;
        var shape = _shapes.Value[index];
        var body = input.AsSpan(1);
        using var wire = new WireBuilder(MessageBytesMax);
        if (JsonRequest.Read(shape, body, wire, MessageBytesMax) is not null)
        {
            return false;
        }

        // A body that arrives in two pieces is well formed too.
        var scanner = default(GoJsonScanner);
        var half = body.Length / 2;
        Expect(scanner.TryEnd(body[..half], out _) || scanner.TryEnd(body[half..], out _) || scanner.Problem is null);

        // Google.Protobuf accepts the message, and it survives the way to JSON and back.
        var parser = SeedMessages.Requests[index].Parser;
        var message = parser.ParseFrom(wire.Finish().Span);
        using var again = new WireBuilder(MessageBytesMax);
        Expect(JsonRequest.Read(shape, Write(shape, message), again, MessageBytesMax) is null);
        Expect(message.Equals(parser.ParseFrom(again.Finish().Span)));
        return true;
    }

    private ReadOnlySpan<byte> Write(GatewayMessageShape shape, IMessage message)
    {
        // The writer is made for responses, and no response has a list of numbers.
        (message as WatchRequest)?.CreateRequest?.Filters.Clear();
        _json.ResetWrittenCount();
        using var writer = new ProtoJsonWriter(escapesHtml: true);
        writer.Begin(shape, message.ToByteArray());
        Expect(writer.TryComplete(new JsonOutput(_json), long.MaxValue));
        return _json.WrittenSpan;
    }
}

using Google.Protobuf;
using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.TestKit;

namespace Netcd.Fuzzing.Targets;

/// <summary>A request on its way to a handler: check, canonical form and views. The first byte selects its type.</summary>
internal sealed class RequestTarget() : FuzzTarget("request", inputBytesMax: 160)
{
    private readonly Lazy<MessageShape[]> _shapes = new(() =>
    [
        // Not null: RequestShapes has a field for each request type.
        .. SeedMessages.Requests.Select(type => (MessageShape)typeof(RequestShapes).GetField(type.Name)!.GetValue(null)!),
    ]);

    public override IEnumerable<byte[]> Seeds()
    {
        var prng = new Prng(1);
        foreach (var (index, type) in SeedMessages.Requests.Index())
        {
            for (var i = 0; i < (type.Name is "TxnRequest" or "WatchRequest" ? 8 : 1); i++)
            {
                var message = SeedMessages.Filled(type, prng);
                yield return [(byte)index, .. message.ToByteArray()];
                yield return [(byte)index, .. new OddEncoder(prng).Encode(message)];
            }
        }
    }

    protected override bool Run(byte[] input)
    {
        var index = input[0] % SeedMessages.Requests.Length;
        var shape = _shapes.Value[index];
        var message = input.AsSpan(1);
        var verdict = WireCheck.Of(shape, message);
        Expect(verdict == WireCheck.InFull(shape, message));
        if (verdict.Problem is not null)
        {
            return false;
        }

        var logged = CanonicalForm.Of(shape, message, keepsUnknown: true);
        Expect(!verdict.IsCanonical || logged.SequenceEqual(message));
        Expect(WireCheck.Of(shape, logged).Problem is null);

        var known = CanonicalForm.Of(shape, logged, keepsUnknown: false);
        var parsed = SeedMessages.Requests[index].Parser.ParseFrom(known);
        var written = parsed.ToByteArray().AsSpan();

        // Google.Protobuf replaces bytes of strings that are not UTF-8. etcd keeps them.
        Expect(known.SequenceEqual(written) || written.IndexOf("\uFFFD"u8) >= 0);
        ViewOracle.Compare(parsed, logged);
        return true;
    }
}

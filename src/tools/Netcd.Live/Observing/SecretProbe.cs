using Google.Protobuf;
using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Proto.EtcdServer;
using static Netcd.Proto.EtcdServer.Compare.Types;

namespace Netcd.Live.Observing;

/// <summary>Asks a member whether the secrets of Kubernetes are encrypted. No value leaves the member.</summary>
internal static class SecretProbe
{
    // Go etcd holds all values of a comparison in memory, and a secret may have a megabyte.
    private const int SecretsMax = 500;

    public static async Task<SecretSample> RunAsync(EtcdClient client, CancellationToken cancellation)
    {
        var range = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8("/registry/secrets/"),
            RangeEnd = ByteString.CopyFromUtf8("/registry/secrets0"),
            Serializable = true,
            KeysOnly = true,
            Limit = SecretsMax,
        };
        var listed = await client.Kv.RangeAsync(range, cancellation);
        if (listed.Kvs is not [.., var last])
        {
            return new SecretSample(0, 0, HasPlain: false);
        }

        // All values that begin with "k8s:enc:" lie between these two. A comparison also fails if its keys are gone.
        (range.RangeEnd, range.CountOnly) = (ByteString.CopyFrom([.. last.Key.Span, 0]), true);
        Compare All(CompareResult result, string bound) => new()
        {
            Key = range.Key,
            RangeEnd = range.RangeEnd,
            Target = CompareTarget.Value,
            Result = result,
            Value = ByteString.CopyFromUtf8(bound),
        };
        var answer = await client.Kv.TxnAsync(
            new TxnRequest
            {
                Compare = { All(CompareResult.Greater, "k8s:enc:"), All(CompareResult.Less, "k8s:enc;") },
                Failure = { new RequestOp { RequestRange = range } },
            },
            cancellation);
        return new SecretSample(listed.Count, listed.Kvs.Count, answer.Responses is [{ ResponseRange.Count: > 0 }]);
    }
}

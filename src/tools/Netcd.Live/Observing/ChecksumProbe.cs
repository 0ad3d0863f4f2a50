using Google.Protobuf;
using Netcd.Base;
using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live.Observing;

/// <summary>Reads all keys at one revision, for a checksum. A learner allows that, but gives no hash.</summary>
internal static class ChecksumProbe
{
    private const int KeysPerPage = 500;

    public static Task<(HashSample? Checksum, ProbeFailure? Failure)> RunAsync(
        MemberLine line, long revision, CancellationToken deadline) =>
        line.AskAsync((client, token) => ReadAsync(client, revision, token), deadline);

    private static async Task<HashSample> ReadAsync(EtcdClient client, long revision, CancellationToken cancellation)
    {
        var all = ByteString.CopyFrom(0);
        var request = new RangeRequest
        {
            Key = all, RangeEnd = all, Revision = revision, Serializable = true, Limit = KeysPerPage,
        };
        for (var checksum = 0U; ;)
        {
            var page = await client.Kv.RangeAsync(request, cancellation);
            checksum = page.Kvs.Aggregate(checksum, static (sum, pair) => Crc32C.Update(sum, pair.ToByteArray()));
            if (!page.More || page.Kvs.Count == 0)
            {
                return new HashSample(revision, CompactRevision: 0, checksum);
            }

            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }
    }
}

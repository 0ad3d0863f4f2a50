using System.Text;
using Google.Protobuf;
using Netcd.Base;
using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live.Observing;

/// <summary>
/// Finds the kind of Kubernetes object that has more than half of all keys, if there is one. That kind has the key in
/// the middle, so a binary search finds its first letter. Go etcd walks all keys that it counts, so counts are few.
/// </summary>
internal sealed class KindProbe(EtcdClient client, CancellationToken cancellation)
{
    private const int KeysMin = 10_000;
    private const int KindsMax = 64;
    private const int PrefixBytesMax = 512;

    private static readonly byte[] Root = Encoding.UTF8.GetBytes($"{RegistryKey.DefaultPrefix}/");

    /// <summary>Returns one kind, or none.</summary>
    public async Task<KindSample[]> RunAsync(ExaminationClock clock)
    {
        var all = (await ReadAsync(KeySpan.Prefix(Root), limit: 0)).Count;
        if (all < KeysMin || await FindAsync(all) is not var (prefix, before))
        {
            return [];
        }

        var began = clock.Seconds;
        await clock.PauseAsync(clock.SampleSeconds - began);
        var keys = (await ReadAsync(KeySpan.Prefix(prefix), limit: 0)).Count;
        var rate = Math.Round((keys - before) / Math.Max(clock.Seconds - began, 1), 1);
        return [new KindSample(VisibleText.Of(prefix), keys, all + keys - before, rate)];
    }

    // The folder of a key's kind; the key itself if it is no object's.
    private static KeySpan KindOf(ByteString key) =>
        RegistryKey.TryParse(key.ToStringUtf8(), RegistryKey.DefaultPrefix, out var place)
        && (byte[])[.. Root, .. Encoding.UTF8.GetBytes($"{RegistryKey.FolderOf(place.Resource, place.Group)}/")]
            is { Length: <= PrefixBytesMax } folder && key.Span.StartsWith(folder)
            ? KeySpan.Prefix(folder)
            : new KeySpan(key.Memory, (byte[])[.. key.Span, 0]);

    private async Task<(byte[] Prefix, long Keys)?> FindAsync(long all)
    {
        // The names of kinds are ASCII.
        var (first, end, before) = (0, 128, 0L);
        while (end - first > 1)
        {
            var middle = (first + end) / 2;
            var keys = (await ReadAsync(new KeySpan(Letter(first), Letter(middle)), limit: 0)).Count;
            (first, end, before) = 2 * (before + keys) > all ? (first, middle, before) : (middle, end, before + keys);
        }

        var rest = new KeySpan(Letter(first), Letter(end));
        for (var kinds = 0; kinds < KindsMax; kinds++)
        {
            if (await ReadAsync(rest, limit: 1) is not { Kvs: [var next] } page || 2 * page.Count <= all)
            {
                break;
            }

            var kind = KindOf(next.Key);
            if ((await ReadAsync(kind, limit: 0)).Count is var keys && 2 * keys > all)
            {
                return keys >= KeysMin ? (kind.Start.ToArray(), keys) : null;
            }

            rest = rest with { Start = kind.End };
        }

        return null;

        static byte[] Letter(int letter) => [.. Root, (byte)letter];
    }

    private Task<RangeResponse> ReadAsync(KeySpan span, int limit) => client.Kv.RangeAsync(
        new RangeRequest
        {
            Key = ByteString.CopyFrom(span.Start.Span),
            RangeEnd = ByteString.CopyFrom(span.End.Span),
            Serializable = true,
            KeysOnly = true,
            CountOnly = limit == 0,
            Limit = limit,
        },
        cancellation);
}

using System.Text;
using Google.Protobuf;
using Netcd.Inspect.Reading;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Live.Tests;

public sealed class PageBoundsTests
{
    private const int Keys = 200_000;

    [Theory]
    [InlineData("flat", "", 1000)]
    [InlineData("flat", "/a/", 1)]
    [InlineData("decimal", "/a/", 1000)]
    [InlineData("folders", "", 1000)]
    [InlineData("folders", "/a/", 7)]
    [InlineData("long", "/a/", 1000)]
    [InlineData("binary", "", 1000)]
    [InlineData("highest", "\xff", 1000)]
    public void Pages_have_each_key_once_and_the_server_counts_few(string shape, string prefix, int limit)
    {
        List<string> all = [.. Enumerable.Range(0, Keys).Select(number => KeyOf(shape, number)), "\0", "/a0", "/b"];
        all.Sort(StringComparer.Ordinal);
        var bounds = new PageBounds(KeySpan.Prefix(Encoding.Latin1.GetBytes(prefix)));
        var (read, requests, counted) = (new List<string>(), 0, 0L);
        RangeResponse page;
        do
        {
            var (first, end) = (Find(bounds.Next.Start), bounds.Next.End.Span is [0] ? all.Count : Find(bounds.Next.End));
            var keys = all.GetRange(first, Math.Min(limit, end - first));
            page = new RangeResponse { Count = end - first, More = end - first > limit };
            page.Kvs.AddRange(keys.Select(key => new KeyValue { Key = ByteString.CopyFrom(key, Encoding.Latin1) }));
            read.AddRange(keys);
            (requests, counted) = (requests + 1, counted + page.Count);
        }
        while (bounds.TryAdvance(page));

        Assert.Equal(all.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)), read);
        Assert.InRange(requests, Keys / limit, (Keys / limit * 1.05) + 400);

        // Without parts, the mean would be half of all keys.
        Assert.InRange(counted / (Keys / limit), 0, PageBounds.PartKeysMax);

        int Find(ReadOnlyMemory<byte> key) =>
            all.BinarySearch(Encoding.Latin1.GetString(key.Span), StringComparer.Ordinal) is var at && at < 0 ? ~at : at;
    }

    private static string KeyOf(string shape, int number)
    {
        var mixed = unchecked((uint)number * 2654435761);
        return shape switch
        {
            "flat" => $"/a/{mixed:x8}",
            "decimal" => $"/a/{number}",
            "folders" => $"/a/{(char)('a' + (number % 7 * 3))}-kind/team-{number % 1000}/object-{mixed:x8}",
            "long" => $"/a/{number % 2}{new string('x', 200)}{number}",
            "binary" => Encoding.Latin1.GetString(BitConverter.GetBytes(mixed)),
            _ => $"\xff\xff{Encoding.Latin1.GetString(BitConverter.GetBytes(mixed))}",
        };
    }
}

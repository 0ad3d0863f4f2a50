using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Proto.EtcdServer;
using static Netcd.Load.Neighbours.Requests;

namespace Netcd.Load.Neighbours;

/// <summary>Rows over HTTP/1.1: metrics, and the JSON gateway.</summary>
internal static class WebRows
{
    public static NeighbourRow[] All =>
    [
        .. new NeighbourRow("scrapes /metrics {0} times at once", 2000, Scrape).AndProxied(),
        new("scrapes /metrics {0} times at once on the metrics port", 2000, Scrape) { HasMetricsPort = true },
        new("JSON: 32 puts of {0} bytes at once", ValueBytesMax, scene =>
        {
            var value = Convert.ToBase64String(new byte[scene.Size]);
            Post(scene, "kv/put", $$"""{"key":"{{Base64(Written)}}","value":"{{value}}"}""", 32, "revision");
        }),
        new("JSON: 16 reads with {0} bytes of unknown fields", ValueBytesMax, scene =>
        {
            var padding = string.Concat(Enumerable.Range(0, scene.Size / 13).Select(number => $",\"x{number:d6}\":[]"));
            Post(scene, "kv/range", $$"""{"key":"{{Base64(Stored)}}"{{padding}}}""", 16, "revision");
        }),
        new("JSON: nested transaction of {0} operations without a login", 55_000, scene =>
            Post(scene, "kv/txn", Json(RequestRows.Nested(scene.Size)), 1, "user name is empty")) { HasAuth = true },
        new("JSON: nested transaction of {0} operations", 55_000, scene =>
            Post(scene, "kv/txn", Json(RequestRows.Nested(scene.Size)), 1, "succeeded")),
        ReadRows.OnKeys("JSON: lists {0} keys twice at once", scene => Post(
            scene, "kv/range", $$"""{"key":"{{Base64(Stored)}}","range_end":"{{End(Stored).ToBase64()}}"}""", 2,
            $"\"count\":\"{scene.Size}\"")),
        new("JSON: creates {0} watchers on one stream, hits them and leaves", 65_000, scene =>
            Watch(scene, 1, scene.Size)),
        new("JSON: opens {0} watch streams, hits them and leaves", 2000, scene => Watch(scene, scene.Size, 1)),
    ];

    private static string Base64(string text) => Bytes(text).ToBase64();

    private static string Json(TxnRequest request) =>
        $$"""{"success":[{{string.Join(',', request.Success.Select(Json))}}]}""";

    private static string Json(RequestOp operation) => operation switch
    {
        { RequestPut: { } put } => $$$"""{"request_put":{"key":"{{{put.Key.ToBase64()}}}"}}""",
        { RequestDeleteRange: { } delete } => $$$"""{"request_delete_range":{"key":"{{{delete.Key.ToBase64()}}}"}}""",
        _ => $$"""{"request_txn":{{Json(operation.RequestTxn)}}}""",
    };

    // Posts on that many connections at once. Each answer must contain the expected text.
    private static void Post(Scene scene, string path, string json, int count, string expected)
    {
        var (client, body) = (scene.Own(new HttpClient()), Encoding.UTF8.GetBytes(json));
        Task.WaitAll(Enumerable.Range(0, count).Select(async _ =>
        {
            using var content = new ByteArrayContent(body);
            using var response = await client.PostAsync(new Uri(scene.Endpoint, $"/v3/{path}"), content);
            var answer = await response.Content.ReadAsByteArrayAsync();
            LoadException.ThrowUnless(
                answer.AsSpan().IndexOf(Encoding.UTF8.GetBytes(expected)) >= 0,
                $"unexpected answer: {Encoding.UTF8.GetString(answer, 0, Math.Min(answer.Length, 200))}");
        }));
    }

    // Each answer is one line. A stream's requests are all sent before its first answer is read.
    private static void Watch(Scene scene, int streams, int watchers)
    {
        var client = scene.Own(new HttpClient());
        var create = $$$"""{"create_request":{"key":"{{{Base64(Written)}}}"}}""";
        var readers = Enumerable.Range(0, streams).Select(_ =>
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(scene.Endpoint, "/v3/watch"));
            request.Content = new StringContent(string.Concat(Enumerable.Repeat(create, watchers)));
            var response = scene.Own(client.Send(request, HttpCompletionOption.ResponseHeadersRead));
            return scene.Own(new StreamReader(response.Content.ReadAsStream()));
        }).ToList();
        ExpectLines("created");
        scene.Connect().Call("KV/Put", Put(Written, 16));
        ExpectLines("events");

        void ExpectLines(string text)
        {
            foreach (var reader in readers.SelectMany(reader => Enumerable.Repeat(reader, watchers)))
            {
                var line = reader.ReadLine();
                LoadException.ThrowUnless(line?.Contains(text) == true, $"expected {text}, got: {line}");
            }
        }
    }

    // All requests are sent before the first answer is read.
    private static void Scrape(Scene scene)
    {
        var sockets = new Socket[scene.Size];
        for (var number = 0; number < sockets.Length; number++)
        {
            sockets[number] = scene.Own(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
            sockets[number].Connect(IPAddress.Loopback, scene.Health.Port);
            sockets[number].Send("GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"u8);
        }

        using var page = new MemoryStream();
        foreach (var socket in sockets)
        {
            using var stream = new NetworkStream(socket, ownsSocket: true);
            page.SetLength(0);
            stream.CopyTo(page);
            LoadException.ThrowUnless(
                page.GetBuffer().AsSpan(0, (int)page.Length).IndexOf("# TYPE "u8) > 0, "a scrape got no metrics");
        }
    }
}

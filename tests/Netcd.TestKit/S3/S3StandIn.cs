using System.Collections.Concurrent;
using System.Collections.Specialized;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Web;

namespace Netcd.TestKit;

/// <summary>An S3 server on loopback with one bucket. It also answers as a proxy, for any host name.</summary>
public sealed class S3StandIn : IAsyncDisposable
{
    public const string Bucket = "bucket";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();
    private readonly Task _accepting;

    public S3StandIn()
    {
        _listener.Start();
        _accepting = Task.Run(AcceptAsync);
    }

    public string Url => $"http://{_listener.LocalEndpoint}";

    /// <summary>Its calls do not overlap.</summary>
    public S3Rule Rule { get; set; } = static (request, serve) => serve(request);

    public ConcurrentDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>The parts of unfinished uploads, by key. As in MinIO, a list by prefix does not show them.</summary>
    public ConcurrentDictionary<string, SortedList<int, byte[]>> Uploads { get; } = new(StringComparer.Ordinal);

    public ConcurrentQueue<(S3Request Request, int Status)> Log { get; } = [];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stop.Dispose();
    }

    private static byte[] Md5(ReadOnlySpan<byte> content) => CryptographicOperations.HashData(HashAlgorithmName.MD5, content);

    private static string Tag(ReadOnlySpan<byte> content) => Convert.ToHexStringLower(Md5(content));

    private static S3Answer Tagged(int status, byte[] content, ReadOnlyMemory<byte> body = default, string more = "") =>
        new(status, body, $"ETag: \"{Tag(content)}\"\r\n{more}");

    private static int Number(string? text) => int.Parse(text ?? "0", CultureInfo.InvariantCulture);

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(ConverseAsync(await _listener.AcceptTcpClientAsync(_stop.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ConverseAsync(TcpClient client)
    {
        using var connection = client;
        client.NoDelay = true;
        var stream = client.GetStream();
        using var reader = new StreamReader(stream, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        try
        {
            while (await ReadAsync(reader, stream) is { } request)
            {
                S3Answer answer;
                lock (_lock)
                {
                    answer = Rule(request, Serve);
                    Log.Enqueue((request, answer.Status));
                }

                if (answer.Status == 0)
                {
                    return;
                }

                var head = $"HTTP/1.1 {answer.Status} X\r\nContent-Length: {answer.Body.Length}\r\n{answer.Headers}\r\n";
                await stream.WriteAsync(Encoding.ASCII.GetBytes(head), _stop.Token);
                await stream.WriteAsync(answer.Body[..Math.Min(answer.SentBytesMax, answer.Body.Length)], _stop.Token);
                if (answer.SentBytesMax < answer.Body.Length)
                {
                    return;
                }
            }
        }
        catch (Exception problem) when (problem is IOException or OperationCanceledException)
        {
            // The client or the test has ended.
        }
    }

    private async Task<S3Request?> ReadAsync(StreamReader reader, Stream stream)
    {
        if ((await reader.ReadLineAsync(_stop.Token))?.Split(' ') is not [var method, var target, _])
        {
            return null;
        }

        NameValueCollection headers = new(StringComparer.OrdinalIgnoreCase);
        while ((await reader.ReadLineAsync(_stop.Token))?.Split(": ", 2) is [var name, var value])
        {
            headers[name] = value;
        }

        if (headers["Expect"] is not null)
        {
            await stream.WriteAsync("HTTP/1.1 100 Continue\r\n\r\n"u8.ToArray(), _stop.Token);
        }

        var body = new char[Number(headers["Content-Length"])];
        if (body.Length > 0 && await reader.ReadBlockAsync(body, _stop.Token) < body.Length)
        {
            return null;
        }

        var url = new Uri(new Uri(Url), target);
        var isPathStyle = !url.Host.StartsWith($"{Bucket}.", StringComparison.Ordinal);
        var key = Uri.UnescapeDataString(url.AbsolutePath)[(isPathStyle ? Bucket.Length + 1 : 0)..].TrimStart('/');
        return new S3Request(
            method, key, isPathStyle, HttpUtility.ParseQueryString(url.Query), headers, Encoding.Latin1.GetBytes(body));
    }

    private S3Answer Serve(S3Request request)
    {
        var found = Objects.GetValueOrDefault(request.Key);
        return request switch
        {
            _ when request.Headers["Content-MD5"] is { } md5 && md5 != Convert.ToBase64String(Md5(request.Body.Span)) =>
                S3Answer.Error(400, "BadDigest"),
            { Key: "" } => request.Query["list-type"] is null
                ? S3Answer.Xml("<ListMultipartUploadsResult></ListMultipartUploadsResult>")
                : List(request.Query["prefix"] ?? ""),
            _ when request.Method == "POST" || request.Query["uploadId"] is not null => ServeUpload(request),
            { Method: "PUT" } => Put(request, found),
            { Method: "DELETE" } => Delete(request.Key),
            _ when found is null => S3Answer.Error(404, "NoSuchKey"),
            _ when request.Headers["Range"] is { } range && Number(range["bytes=".Length..^1]) is var first =>
                first >= found.Length ? S3Answer.Error(416, "InvalidRange") : Tagged(
                    206, found, found.AsMemory(first), $"Content-Range: bytes {first}-{found.Length - 1}/{found.Length}\r\n"),
            _ => Tagged(200, found, found),
        };
    }

    private S3Answer List(string prefix)
    {
        var rows = Objects.Where(one => one.Key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(static one => $"<Contents><Key>{one.Key}</Key><Size>{one.Value.Length}</Size></Contents>");
        return S3Answer.Xml($"<ListBucketResult><IsTruncated>false</IsTruncated>{string.Concat(rows)}</ListBucketResult>");
    }

    private S3Answer Put(S3Request request, byte[]? found) =>
        (request.Headers["If-None-Match"] is not null && found is not null)
        || (request.Headers["If-Match"] is { } tag && (found is null || tag.Trim('"') != Tag(found)))
            ? S3Answer.Error(412, "PreconditionFailed")
            : Tagged(200, Objects[request.Key] = request.Body.ToArray());

    private S3Answer Delete(string key)
    {
        Objects.TryRemove(key, out _);
        return new S3Answer(204);
    }

    private S3Answer ServeUpload(S3Request request)
    {
        if (request.Query["uploadId"] is null)
        {
            Uploads[request.Key] = [];
            return S3Answer.Xml("<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>");
        }

        if (request.Method == "PUT")
        {
            return Tagged(200, Uploads[request.Key][Number(request.Query["partNumber"])] = request.Body.ToArray());
        }

        if (!Uploads.TryRemove(request.Key, out var parts) || request.Method == "DELETE")
        {
            return parts is null ? S3Answer.Error(404, "NoSuchUpload") : new S3Answer(204);
        }

        Objects[request.Key] = [.. parts.Values.SelectMany(static part => part)];
        return S3Answer.Xml("<CompleteMultipartUploadResult></CompleteMultipartUploadResult>");
    }
}

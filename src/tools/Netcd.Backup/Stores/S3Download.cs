using System.Net;
using Amazon.Runtime;
using Amazon.S3.Model;

namespace Netcd.Backup.Stores;

/// <summary>
/// The body of an object. If the connection breaks or stalls, the rest is requested again, and accepted only if the
/// object still has the same ETag.
/// </summary>
internal sealed class S3Download : ForwardStream
{
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(30);

    private readonly S3Calls _calls;
    private readonly string _url;
    private readonly Func<ByteRange?, Task<GetObjectResponse>> _get;
    private readonly CancellationToken _cancellation;
    private readonly string? _tag;
    private readonly long _length;
    private Body? _body;
    private long _position;

    /// <param name="calls">Repeats the attempts.</param>
    /// <param name="url">The file, for messages.</param>
    /// <param name="first">The answer to the request for the whole object.</param>
    /// <param name="get">Makes one request for a range.</param>
    /// <param name="cancellation">Ends the download, also during a read.</param>
    internal S3Download(
        S3Calls calls, string url, GetObjectResponse first, Func<ByteRange?, Task<GetObjectResponse>> get,
        CancellationToken cancellation)
    {
        (_calls, _url, _get, _cancellation) = (calls, url, get, cancellation);
        (_tag, _length, _body) = (first.ETag, first.ContentLength, new Body(first, cancellation));
    }

    /// <summary>Whether a writer never replaces this file. Its length then serves in place of a missing ETag.</summary>
    public bool IsConstant { get; init; }

    public override bool CanRead => true;

    public override int Read(Span<byte> buffer)
    {
        if (_body is { } body)
        {
            try
            {
                body.Limit.CancelAfter(Silence);
                return Accept(body, body.Stream.Read(buffer), buffer.Length);
            }
            catch (Exception problem) when (IsBreak(problem))
            {
                Drop(problem);
            }
        }

        // The decompressor reads synchronously, and the SDK has only asynchronous requests.
        var piece = new byte[Math.Min(buffer.Length, 1)];
        var count = ReadAsync(piece, _cancellation).AsTask().GetAwaiter().GetResult();
        piece.AsSpan(0, count).CopyTo(buffer);
        return count;
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(_calls.RetryAsync(() => ReadOnceAsync(buffer, cancellationToken), _cancellation));

    protected override void Dispose(bool disposing)
    {
        _body?.Dispose();
        _body = null;
        base.Dispose(disposing);
    }

    private static bool IsBreak(Exception problem) => problem is IOException or ObjectDisposedException
        or OperationCanceledException or AmazonClientException or HttpRequestException;

    private async Task<int> ReadOnceAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        var body = _body ??= await ResumeAsync();
        try
        {
            // A server that ignores ranges sends the whole object again.
            var skipped = body.SkipBytes > 0 ? new byte[Math.Min(body.SkipBytes, 1 << 16)] : [];
            for (; body.SkipBytes > 0; body.SkipBytes -= Math.Min(body.SkipBytes, skipped.Length))
            {
                body.Limit.CancelAfter(Silence);
                await body.Stream.ReadExactlyAsync(
                    skipped.AsMemory(0, (int)Math.Min(body.SkipBytes, skipped.Length)), cancellation);
            }

            body.Limit.CancelAfter(Silence);
            return Accept(body, await body.Stream.ReadAsync(buffer, cancellation), buffer.Length);
        }
        catch (Exception problem) when (IsBreak(problem))
        {
            cancellation.ThrowIfCancellationRequested();
            Drop(problem);
            throw new StoreAwayException($"{_url}: the download broke off ({problem.Message})", problem);
        }
    }

    private int Accept(Body body, int count, int wanted)
    {
        body.Limit.Token.ThrowIfCancellationRequested();
        body.Limit.CancelAfter(Timeout.InfiniteTimeSpan);
        _position += count;
        return count == 0 && wanted > 0 && _position < _length ? throw new EndOfStreamException() : count;
    }

    // Closes a broken connection, and throws if another one would not help.
    private void Drop(Exception problem)
    {
        _body?.Dispose();
        _body = null;
        _cancellation.ThrowIfCancellationRequested();
        if (_length > 0 && _position >= _length)
        {
            throw new IOException($"{_url}: the download broke off ({problem.Message})", problem);
        }
    }

    // Servers disagree about quotes in If-Match, and a version ID needs another permission. So this compares the tag.
    private async Task<Body> ResumeAsync()
    {
        GetObjectResponse response;
        try
        {
            response = await _get(_position == 0 ? null : new ByteRange($"bytes={_position}-"));
        }
        catch (IOException problem) when (S3Calls.StatusOf(problem) == HttpStatusCode.RequestedRangeNotSatisfiable)
        {
            throw new ReplacedFileException(_url);
        }

        var isRest = response.HttpStatusCode == HttpStatusCode.PartialContent;
        var isSame = string.IsNullOrEmpty(_tag)
            ? IsConstant && response.ContentLength + (isRest ? _position : 0) == _length
            : response.ETag == _tag;
        if (!isSame)
        {
            response.Dispose();
            throw new ReplacedFileException(_url);
        }

        return new Body(response, _cancellation) { SkipBytes = isRest ? 0 : _position };
    }

    // A read that stalls or is canceled ends, because the connection is closed.
    private sealed class Body : IDisposable
    {
        private readonly GetObjectResponse _response;

        public Body(GetObjectResponse response, CancellationToken cancellation)
        {
            (_response, Stream) = (response, response.ResponseStream);
            Limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            Limit.Token.Register(response.Dispose);
        }

        public Stream Stream { get; }

        public CancellationTokenSource Limit { get; }

        public long SkipBytes { get; set; }

        public void Dispose()
        {
            Limit.Dispose();
            Stream.Dispose();
            _response.Dispose();
        }
    }
}

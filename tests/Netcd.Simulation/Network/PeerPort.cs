using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Base;

namespace Netcd.Simulation.Network;

/// <summary>Takes the place of the HTTP server on the peer port: serves one request with the member's real routes.</summary>
internal sealed class PeerPort : PipeWriter, IHttpResponseFeature, IHttpResponseBodyFeature, IRequestBodyPipeFeature, IHttpRequestLifetimeFeature
{
    private readonly SimSocket _socket;
    private readonly ArrayBufferWriter<byte> _unflushed = new();
    private bool _isChunked;

    private PeerPort(SimSocket socket)
    {
        _socket = socket;
        Reader = PipeReader.Create(socket);
        RequestAborted = socket.Gone;
    }

    public PipeReader Reader { get; }

    public CancellationToken RequestAborted { get; set; }

    public int StatusCode { get; set; } = 200;

    public string? ReasonPhrase { get; set; }

    public IHeaderDictionary Headers { get; set; } = new HeaderDictionary();

    public Stream Body { get => Stream; set => throw new NotSupportedException(); }

    public Stream Stream => AsStream(leaveOpen: true);

    public PipeWriter Writer => this;

    public bool HasStarted { get; private set; }

    /// <param name="socket">The accepted connection.</param>
    /// <param name="mayChunk">Whether a stream is sent in chunks.</param>
    public static async Task ServeAsync(SimSocket socket, bool mayChunk)
    {
        var port = new PeerPort(socket);
        try
        {
            var head = await HttpHead.ReadAsync(port.Reader, CancellationToken.None);
            var http = new DefaultHttpContext();
            http.Features.Set<IHttpResponseFeature>(port);
            http.Features.Set<IHttpResponseBodyFeature>(port);
            http.Features.Set<IRequestBodyPipeFeature>(port);
            http.Features.Set<IHttpRequestLifetimeFeature>(port);
            (http.Request.Method, http.Request.Path) = (head.Words[0], head.Words[1]);
            foreach (var (name, value) in head.Headers)
            {
                http.Request.Headers[name] = value;
            }

            port._isChunked = mayChunk && head.Words[1].StartsWith("/raft/stream/", StringComparison.Ordinal);
            await socket.Owner.Transport.HandleAsync(http);
            if (!socket.Gone.IsCancellationRequested)
            {
                await port.FlushAsync();
                socket.Shutdown();
            }
        }
        catch (IOException)
        {
            // The other end has gone.
        }
        catch (CorruptionException damage) when (socket.Owner.Member.Damage.Survives(damage))
        {
            // The host reports it like this, and the request fails.
        }
        finally
        {
            await socket.DisposeAsync();
        }
    }

    public void Abort() => _socket.Dispose();

    public override void Advance(int bytes) => _unflushed.Advance(bytes);

    public override Memory<byte> GetMemory(int sizeHint = 0) => _unflushed.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => _unflushed.GetSpan(sizeHint);

    public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        await StartAsync(cancellationToken);
        var bytes = _unflushed.WrittenMemory;
        if (_isChunked && !bytes.IsEmpty)
        {
            bytes = (byte[])[.. Encoding.ASCII.GetBytes($"{bytes.Length:x}\r\n"), .. bytes.Span, .. "\r\n"u8];
        }

        await _socket.WriteAsync(bytes, cancellationToken);
        _unflushed.ResetWrittenCount();
        return default;
    }

    public Task StartAsync(CancellationToken cancellationToken = default)
    {
        if (HasStarted)
        {
            return Task.CompletedTask;
        }

        HasStarted = true;
        _isChunked &= Headers.ContentLength is null;
        if (_isChunked)
        {
            Headers.TransferEncoding = "chunked";
        }

        var head = new HttpHead(["HTTP/1.1", $"{StatusCode}", "Status"], Headers.Select(static header => (header.Key, $"{header.Value}")));
        return _socket.WriteAsync(head.ToBytes(), cancellationToken).AsTask();
    }

    public override void CancelPendingFlush() => throw new NotSupportedException();

    public override void Complete(Exception? exception = null) => throw new NotSupportedException();

    Task IHttpResponseBodyFeature.CompleteAsync() => throw new NotSupportedException();

    public void OnStarting(Func<object, Task> callback, object state) => throw new NotSupportedException();

    public void OnCompleted(Func<object, Task> callback, object state) => throw new NotSupportedException();

    public void DisableBuffering() => throw new NotSupportedException();

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();
}

using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Base;
using Netcd.Grpc.Server.Codec;

namespace Netcd.Grpc.Server.Web;

/// <summary>
/// The body of a web request, as the application reads it. Its size is limited by the codec's window, because bytes are
/// credited only after they have been read.
/// </summary>
internal sealed class WebRequestBody : IRequestBodyPipeFeature
{
    private readonly Pipe _pipe = new(new PipeOptions(
        readerScheduler: PipeScheduler.ThreadPool,
        writerScheduler: PipeScheduler.Inline,
        pauseWriterThreshold: 0,
        useSynchronizationContext: false));

    // Guards the writer, because the application may complete the reader while bytes still arrive.
    private readonly Lock _gate = new();
    private bool _isEnded;

    public WebRequestBody(Action<long> onConsumed)
    {
        Reader = new CreditReader(_pipe.Reader, onConsumed);
        Stream = Reader.AsStream(leaveOpen: true);
    }

    public PipeReader Reader { get; }

    public Stream Stream { get; }

    public void Add(ReadOnlySpan<byte> data)
    {
        lock (_gate)
        {
            if (!_isEnded && !data.IsEmpty)
            {
                _pipe.Writer.Write(data);

                // This never waits, because the pipe has no threshold.
                var flush = _pipe.Writer.FlushAsync();
                Invariant.Check(flush.IsCompleted);
            }
        }
    }

    public void End() => Complete(null);

    /// <summary>Makes further reads fail, unless the body has already ended.</summary>
    public void Abort() => Complete(new ConnectionAbortedBodyException());

    private void Complete(Exception? error)
    {
        lock (_gate)
        {
            if (!_isEnded)
            {
                _isEnded = true;
                _pipe.Writer.Complete(error);
            }
        }
    }
}

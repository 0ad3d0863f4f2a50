using System.Buffers;
using Netcd.Native.Tls;

namespace Netcd.Grpc.Server.Sockets;

/// <summary>
/// Lets a connection's reader and writer use one TLS session from different threads. Records that reading produces
/// wait here, and leave before the writer's next record, because the client must get all in the order of their numbers.
/// </summary>
internal sealed class SharedTls(TlsSession session) : IDisposable
{
    // A client can cause such records without reading them, for example by asking for new keys again and again.
    private const int AnswerBytesMax = 16 * 1024;

    // Lock order: the reader's lock, the writer's lock, this one.
    private readonly Lock _gate = new();
    private readonly ArrayBufferWriter<byte> _answers = new();

    /// <summary>Whether records wait for <see cref="TakeAnswers"/>. The reader calls this.</summary>
    public bool HasAnswers => _answers.WrittenCount > 0;

    /// <summary>Whether the client has sent its closing alert. The reader calls this.</summary>
    public bool HasClientEnded => session.HasClientEnded;

    /// <inheritdoc cref="TlsSession.Decrypt"/>
    public int Decrypt(ReadOnlySpan<byte> received, Span<byte> content)
    {
        lock (_gate)
        {
            return _answers.WrittenCount <= AnswerBytesMax
                ? session.Decrypt(received, content, _answers)
                : throw new IOException("tls: the client does not read the answers to its messages");
        }
    }

    public void Encrypt(ReadOnlySpan<byte> content, IBufferWriter<byte> output)
    {
        lock (_gate)
        {
            MoveAnswers(output);
            session.Encrypt(content, output);
        }
    }

    public void TakeAnswers(IBufferWriter<byte> output)
    {
        lock (_gate)
        {
            MoveAnswers(output);
        }
    }

    public void ShutDown(IBufferWriter<byte> output)
    {
        lock (_gate)
        {
            MoveAnswers(output);
            session.ShutDown(output);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            session.Dispose();
        }
    }

    private void MoveAnswers(IBufferWriter<byte> output)
    {
        if (HasAnswers)
        {
            output.Write(_answers.WrittenSpan);
            _answers.ResetWrittenCount();
        }
    }
}

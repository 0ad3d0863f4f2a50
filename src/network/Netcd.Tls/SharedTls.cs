using System.Buffers;
using Netcd.Native.Tls;

namespace Netcd.Tls;

/// <summary>
/// Lets a connection's reader and writer use one TLS session from different threads. Records that reading produces
/// wait here, and leave before the writer's next record, because they must arrive in the order of their numbers.
/// </summary>
public sealed class SharedTls(TlsSession session) : IDisposable
{
    // The other side can cause such records without reading them, for example by asking for new keys again and again.
    private const int AnswerBytesMax = 16 * 1024;

    // Lock order: the reader's lock, the writer's lock, this one.
    private readonly Lock _gate = new();
    private readonly ArrayBufferWriter<byte> _answers = new();

    /// <summary>Whether records wait for <see cref="TakeAnswers"/>. The reader calls this.</summary>
    public bool HasAnswers => _answers.WrittenCount > 0;

    /// <summary>Whether the other side has sent its closing alert. The reader calls this.</summary>
    public bool HasPeerEnded => session.HasPeerEnded;

    /// <inheritdoc cref="TlsSession.Decrypt"/>
    public int Decrypt(ReadOnlySpan<byte> received, Span<byte> content)
    {
        lock (_gate)
        {
            return _answers.WrittenCount <= AnswerBytesMax
                ? session.Decrypt(received, content, _answers)
                : throw new IOException("tls: the other side does not read the answers to its messages");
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

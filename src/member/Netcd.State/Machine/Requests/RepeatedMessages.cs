using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Netcd.Base.Protobuf;

namespace Netcd.State.Machine.Requests;

/// <summary>
/// Enumerates the occurrences of one length-delimited field in a message, in their order. Each item is a slice of the
/// message.
/// </summary>
[StructLayout(LayoutKind.Auto)]
public ref struct RepeatedMessages(ReadOnlySpan<byte> message, int field)
{
    private readonly int _field = field;
    private ProtoReader _reader = new(message);

    /// <summary>The message that is enumerated.</summary>
    public ReadOnlySpan<byte> Message { get; } = message;

    public ReadOnlySpan<byte> Current { get; private set; }

    public readonly RepeatedMessages GetEnumerator() => this;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MoveNext()
    {
        while (_reader.TryReadTag(out var field, out var wireType))
        {
            if (field == _field && wireType == WireType.Bytes)
            {
                Current = _reader.ReadBytes(wireType);
                return true;
            }

            _reader.Skip(wireType);
        }

        return false;
    }
}

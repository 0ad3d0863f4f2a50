using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Protobuf;

namespace Netcd.Api.Wire;

/// <summary>
/// Rewrites a well-formed request as etcd does by decoding and encoding it. Protobuf has many encodings for a message,
/// and decoders differ on the unusual ones: Go's takes a range_end that is present but empty for "no upper bound". So
/// handlers and the log only get this one.
/// </summary>
/// <remarks>
/// Known fields come in ascending order, each once and with the shortest numbers; <see cref="FieldRole"/> says which
/// occurrence counts. Unknown fields follow unchanged, or are dropped. The message is written from its end, so that
/// each length is known when it is due, and no byte is copied once for each level.
/// </remarks>
[StructLayout(LayoutKind.Auto)]
internal ref struct CanonicalForm
{
    private const int VarintBytesMax = 10;

    private readonly ReadOnlySpan<byte> _input;
    private readonly bool _keepsUnknown;

    // The fields of the message that is being written, after those of the messages around it.
    private readonly List<Found> _found = [];

    // The result so far is the end of this array.
    private byte[] _output;
    private int _written;

    private CanonicalForm(ReadOnlySpan<byte> input, bool keepsUnknown)
    {
        _input = input;
        _keepsUnknown = keepsUnknown;
        _output = new byte[input.Length];
    }

    /// <param name="shape">The message's type.</param>
    /// <param name="message">Has passed <see cref="WireCheck"/>, with a depth that the stack can take.</param>
    /// <param name="keepsUnknown">Whether unknown fields stay, as they do in etcd's log.</param>
    public static ReadOnlySpan<byte> Of(MessageShape shape, ReadOnlySpan<byte> message, bool keepsUnknown)
    {
        var form = new CanonicalForm(message, keepsUnknown);
        form.Collect(shape, 0, message.Length);
        form.WriteMessage(shape, first: 0);
        return form._output.AsSpan(form._output.Length - form._written);
    }

    private readonly void Collect(MessageShape shape, int start, int end)
    {
        var reader = new ProtoReader(_input[start..end]);
        for (var from = start; reader.TryReadTag(out var number, out var wireType); from = start + reader.Position)
        {
            if (shape.Find(number) is not { } field)
            {
                reader.Skip(wireType);
                if (_keepsUnknown)
                {
                    _found.Add(new Found(null, 0, from, start + reader.Position));
                }
            }
            else if (wireType == WireType.Varint)
            {
                _found.Add(new Found(field, Narrow(field.Kind, reader.ReadVarint()), 0, 0));
            }
            else if (field.Kind == FieldKind.Enum)
            {
                // A packed list. As in Go, its last item may end after it.
                for (var last = (int)reader.ReadVarint() + reader.Position; reader.Position < last;)
                {
                    _found.Add(new Found(field, Narrow(field.Kind, reader.ReadVarint()), 0, 0));
                }
            }
            else
            {
                var length = reader.ReadBytes(wireType).Length;
                _found.Add(new Found(field, 0, start + reader.Position - length, start + reader.Position));
            }
        }
    }

    private static ulong Narrow(FieldKind kind, ulong value) => kind switch
    {
        FieldKind.Bool => Math.Min(value, 1),
        FieldKind.Enum => (ulong)(int)value,
        _ => value,
    };

    /// <summary>Writes the message whose fields begin at an index of the list, and removes them.</summary>
    private void WriteMessage(MessageShape shape, int first)
    {
        var end = _found.Count;
        FieldShape? chosen = null;
        for (var i = end - 1; i >= first; i--)
        {
            var found = _found[i];
            if (found.Field is null)
            {
                Prepend(_input[found.Start..found.End]);
            }
            else if (found.Field.Role == FieldRole.Choice)
            {
                chosen ??= found.Field;
            }
        }

        for (var i = shape.Fields.Count - 1; i >= 0; i--)
        {
            var field = shape.Fields[i];
            if (field.Role != FieldRole.Choice || field.Number == chosen?.Number)
            {
                WriteField(field, first, end);
            }
        }

        _found.RemoveRange(first, end - first);
    }

    private void WriteField(FieldShape field, int first, int end)
    {
        var before = _written;
        var isPacked = field is { Role: FieldRole.Repeated, Kind: FieldKind.Enum };
        for (var i = end - 1; i >= first; i--)
        {
            var found = _found[i];
            if (found.Field?.Number != field.Number)
            {
                continue;
            }

            if (isPacked)
            {
                PrependVarint(found.Value);
            }
            else if (field.Inner is { } inner)
            {
                WriteInner(field, inner, field.Role == FieldRole.Single ? first : i, i);
            }
            else
            {
                WriteValue(field, found);
            }

            if (field.Role != FieldRole.Repeated)
            {
                return;
            }
        }

        if (isPacked && _written > before)
        {
            PrependHeader(field, _written - before);
        }
    }

    /// <summary>Writes the occurrences of a field between two indexes as one message.</summary>
    private void WriteInner(FieldShape field, MessageShape inner, int from, int last)
    {
        var (before, first) = (_written, _found.Count);
        for (var i = from; i <= last; i++)
        {
            if (_found[i].Field?.Number == field.Number)
            {
                Collect(inner, _found[i].Start, _found[i].End);
            }
        }

        WriteMessage(inner, first);
        PrependHeader(field, _written - before);
    }

    private void WriteValue(FieldShape field, Found found)
    {
        if (field.Role == FieldRole.Single && found.Value == 0 && found.Start == found.End)
        {
            return;
        }

        if (field.Kind is FieldKind.Bytes or FieldKind.String)
        {
            Prepend(_input[found.Start..found.End]);
            PrependHeader(field, found.End - found.Start);
        }
        else
        {
            PrependVarint(found.Value);
            PrependVarint((ulong)field.Number << 3);
        }
    }

    private void PrependHeader(FieldShape field, int length)
    {
        Invariant.Check(length >= 0);
        PrependVarint((ulong)length);
        PrependVarint(((ulong)field.Number << 3) | (uint)WireType.Bytes);
    }

    private void PrependVarint(ulong value)
    {
        Span<byte> bytes = stackalloc byte[VarintBytesMax];
        var writer = new ProtoWriter(bytes);
        writer.Varint(value);
        Prepend(bytes[..writer.Position]);
    }

    private void Prepend(scoped ReadOnlySpan<byte> bytes)
    {
        if (_written + bytes.Length > _output.Length)
        {
            // A negative enum value may come in five bytes, and is written in ten.
            var larger = new byte[2 * (_written + bytes.Length)];
            _output.AsSpan(_output.Length - _written).CopyTo(larger.AsSpan(larger.Length - _written));
            _output = larger;
        }

        _written += bytes.Length;
        bytes.CopyTo(_output.AsSpan(_output.Length - _written));
    }

    /// <summary>One occurrence of a field: a number, or a part of the input.</summary>
    /// <param name="Field">Null for an unknown field, whose part includes its tag.</param>
    /// <param name="Value">The number.</param>
    /// <param name="Start">Where the part begins.</param>
    /// <param name="End">Where it ends.</param>
    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Found(FieldShape? Field, ulong Value, int Start, int End);
}

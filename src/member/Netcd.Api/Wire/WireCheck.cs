using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Unicode;

namespace Netcd.Api.Wire;

/// <summary>
/// Checks that a request is well formed before it is used. If it is not, the error is exactly that of etcd's decoders.
/// It also notes whether the request is in its canonical form, as nearly all are. It has its own stack for nested
/// messages, so deep nesting needs memory in proportion to the message, and cannot exhaust the thread's stack.
/// </summary>
/// <remarks>
/// The rules are those of gogo/protobuf's generated Unmarshal and skip functions (api/etcdserverpb/rpc.pb.go),
/// including their quirks: a field number is the low 32 bits of the tag, field numbers inside an unknown group are
/// ignored, and a packed list may be longer than its own length as long as it stays inside the message.
/// So a canonical request goes into the log as it is. <see cref="CanonicalForm"/> rewrites any other before a handler
/// sees it.
/// </remarks>
[StructLayout(LayoutKind.Auto)]
internal ref struct WireCheck
{
    private const string UnexpectedEnd = "unexpected EOF";
    private const string IntegerOverflow = "proto: integer overflow";
    private const string NegativeLength = "proto: negative length found during unmarshaling";
    private const string UnexpectedEndOfGroup = "proto: unexpected end of group";
    private const int FramesKept = 256;

    [ThreadStatic]
    private static Frame[]? _frames;

    private readonly ReadOnlySpan<byte> _input;
    private Frame _current;
    private int _position;
    private string? _problem;

    // Whether Go might encode the message differently.
    private bool _isOdd;
    private bool _hasUnreadableField;
    private bool _hasInvalidString;

    private WireCheck(MessageShape shape, ReadOnlySpan<byte> input)
    {
        _input = input;
        _current = new Frame(shape, 0, input.Length);
    }

    public static WireVerdict Of(MessageShape shape, ReadOnlySpan<byte> message) =>
        UsualRequest.DepthOf(shape, message) is not UsualRequest.Unusual and var depth
            ? new WireVerdict(null, depth, IsCanonical: true)
            : InFull(shape, message);

    /// <summary>Gives the same verdict without the shortcut for usual requests.</summary>
    public static WireVerdict InFull(MessageShape shape, ReadOnlySpan<byte> message) =>
        new WireCheck(shape, message).Run();

    private WireVerdict Run()
    {
        var frames = _frames ??= new Frame[16];
        var depth = 0;
        var deepest = 0;
        while (_problem is null)
        {
            if (_position >= _current.End)
            {
                if (_position > _current.End)
                {
                    _problem = UnexpectedEnd;
                }
                else if (depth == 0)
                {
                    break;
                }
                else
                {
                    _current = frames[--depth];
                }

                continue;
            }

            var inner = ReadField();
            if (inner is { } frame)
            {
                if (depth == frames.Length)
                {
                    Array.Resize(ref frames, depth * 2);
                }

                frames[depth++] = _current;
                deepest = Math.Max(deepest, depth);
                _current = frame;
            }
        }

        _frames = frames.Length <= FramesKept ? frames : null;
        return new WireVerdict(_problem, deepest, IsCanonical: !_isOdd, _hasUnreadableField, _hasInvalidString);
    }

    /// <summary>Reads a field. If it contains a message, returns that message.</summary>
    private Frame? ReadField()
    {
        var start = _position;
        if (!TryReadVarint(out var tag))
        {
            return null;
        }

        var number = (int)(tag >> 3);
        var wireType = (int)(tag & 7);
        if (wireType == 4)
        {
            _problem = $"proto: {_current.Shape.Name}: wiretype end group for non-group";
            return null;
        }

        if (number <= 0)
        {
            _problem = $"proto: {_current.Shape.Name}: illegal tag {number} (wire type {tag})";
            return null;
        }

        if (_current.Shape.Find(number) is not { } field)
        {
            _isOdd = true;
            _position = start;
            Skip();
            _hasUnreadableField |=
                _problem is null && _position <= _current.End && !UnknownField.IsReadable(_input[start.._position]);
            return null;
        }

        _isOdd |= number <= _current.Passed || tag > uint.MaxValue;
        _current.Passed = field.Role switch
        {
            FieldRole.Single => number,
            FieldRole.Repeated => number - 1,
            _ => _current.Shape.LastChoice,
        };
        return ReadValue(field, wireType);
    }

    private Frame? ReadValue(FieldShape field, int wireType)
    {
        switch (field.Kind)
        {
            case FieldKind.Varint or FieldKind.Bool or FieldKind.Enum when wireType == 0:
                TryReadVarint(out var value);
                _isOdd |= field.Role == FieldRole.Repeated
                    || (value == 0 && field.Role == FieldRole.Single)
                    || (value > 1 && field.Kind == FieldKind.Bool)
                    || (value > int.MaxValue && field.Kind == FieldKind.Enum);
                return null;
            case FieldKind.Bytes when wireType == 2:
                if (TryReadLength(out var end))
                {
                    _isOdd |= end == _position && field.Role == FieldRole.Single;
                    _position = end;
                }

                return null;
            case FieldKind.String when wireType == 2:
                ReadString(field);
                return null;
            case FieldKind.Message when wireType == 2:
                // Not null: RequestShapes gives every message field its shape.
                return TryReadLength(out end) ? new Frame(field.Inner!, _position, end) : null;
            case FieldKind.Enum when wireType == 2 && field.Role == FieldRole.Repeated:
                _isOdd = true;
                ReadPacked();
                return null;
            default:
                _problem = $"proto: wrong wireType = {wireType} for field {field.GoName}";
                return null;
        }
    }

    private void ReadString(FieldShape field)
    {
        if (TryReadLength(out var end))
        {
            _isOdd |= end == _position && field.Role == FieldRole.Single;
            _hasInvalidString |= !Utf8.IsValid(_input[_position..end]);
            _position = end;
        }
    }

    private void ReadPacked()
    {
        if (!TryReadLength(out var end))
        {
            return;
        }

        while (_position < end && TryReadVarint(out _))
        {
        }
    }

    /// <summary>Skips an unknown field, including groups.</summary>
    private void Skip()
    {
        var depth = 0;
        while (_position < _current.End)
        {
            if (!TryReadVarint(out var tag))
            {
                return;
            }

            var wireType = (int)(tag & 7);
            switch (wireType)
            {
                case 0:
                    if (!TryReadVarint(out _))
                    {
                        return;
                    }

                    break;
                case 1:
                    Advance(8);
                    break;
                case 2:
                    if (!TryReadVarint(out var length) || !TryAddLength(length, out _))
                    {
                        return;
                    }

                    Advance((long)length);
                    break;
                case 3:
                    depth++;
                    break;
                case 4 when depth == 0:
                    _problem = UnexpectedEndOfGroup;
                    return;
                case 4:
                    depth--;
                    break;
                case 5:
                    Advance(4);
                    break;
                default:
                    _problem = $"proto: illegal wireType {wireType}";
                    return;
            }

            if (depth == 0)
            {
                // This is past the end, which Run reports.
                return;
            }
        }

        _problem ??= UnexpectedEnd;
    }

    private void Advance(long count) =>
        _position = count > _current.End - _position ? _current.End + 1 : _position + (int)count;

    /// <summary>Reads a length, and returns where the value ends within the message.</summary>
    private bool TryReadLength(out int end)
    {
        end = 0;
        if (!TryReadVarint(out var length) || !TryAddLength(length, out var relativeEnd))
        {
            return false;
        }

        if (relativeEnd > _current.End - _current.Start)
        {
            _problem = UnexpectedEnd;
            return false;
        }

        end = _current.Start + (int)relativeEnd;
        return true;
    }

    /// <summary>
    /// Go adds the length to the offset in its slice with 64-bit arithmetic. A negative result is an error.
    /// </summary>
    private bool TryAddLength(ulong length, out long relativeEnd)
    {
        relativeEnd = unchecked(_position - _current.Start + (long)length);
        if ((long)length < 0 || relativeEnd < 0)
        {
            _problem = NegativeLength;
            return false;
        }

        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryReadVarint(out ulong value)
    {
        if (_position < _current.End && _input[_position] < 0x80)
        {
            value = _input[_position++];
            return true;
        }

        return TryReadLongVarint(out value);
    }

    private bool TryReadLongVarint(out ulong value)
    {
        value = 0;
        for (var shift = 0; shift < 64; shift += 7)
        {
            if (_position >= _current.End)
            {
                _problem = UnexpectedEnd;
                return false;
            }

            ulong b = _input[_position++];
            value |= (b & 0x7F) << shift;
            if (b < 0x80)
            {
                // Longer than needed, or with more than 64 bits.
                _isOdd |= b == 0 || (shift == 63 && b > 1);
                return true;
            }
        }

        _problem = IntegerOverflow;
        return false;
    }

    /// <summary>A message that is being read: its type and position in the input.</summary>
    [StructLayout(LayoutKind.Auto)]
    private record struct Frame(MessageShape Shape, int Start, int End)
    {
        /// <summary>In the canonical form, the next field has a higher number than this.</summary>
        public int Passed { get; set; }
    }
}

/// <summary>The result of checking a request's bytes.</summary>
/// <param name="Problem">The text of etcd's decoder for a malformed message; null for a well-formed one.</param>
/// <param name="Depth">How deeply messages are nested in it.</param>
/// <param name="IsCanonical">Whether it is known to need no <see cref="CanonicalForm"/>.</param>
/// <param name="HasUnreadableField">Whether it has an <see cref="UnknownField"/> that etcd 3.7 cannot read.</param>
/// <param name="HasInvalidString">Whether it has a string that is not UTF-8.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct WireVerdict(
    string? Problem, int Depth, bool IsCanonical, bool HasUnreadableField = false, bool HasInvalidString = false);

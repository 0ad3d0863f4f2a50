namespace Netcd.Api.Wire;

/// <summary>
/// Recognizes the requests that clients really send, in a third of the time that <see cref="WireCheck"/> takes: in the
/// canonical form, not deeply nested, with field numbers below 16, and without strings or lists of numbers.
/// </summary>
/// <remarks>It can only accept a request, and leaves all others to the full check.</remarks>
internal static class UsualRequest
{
    public const int Unusual = -1;

    private const int DepthMax = 8;

    // The tenth byte of a varint has one bit.
    private const int LastShift = 63;

    /// <summary>Returns how deeply messages are nested in a usual request, or <see cref="Unusual"/>.</summary>
    public static int DepthOf(MessageShape shape, ReadOnlySpan<byte> message, int depth = 0)
    {
        var (deepest, passed) = (depth, 0);
        for (var at = 0; at < message.Length;)
        {
            int tag = message[at++];
            var number = tag >> 3;
            if (tag >= 0x80 || number <= passed || shape.Find(number) is not { } field || at == message.Length)
            {
                return Unusual;
            }

            ulong value = message[at++];
            if (value >= 0x80)
            {
                value &= 0x7F;
                for (int shift = 7, next = 0x80; next >= 0x80; shift += 7)
                {
                    if (at == message.Length || (next = message[at++]) == 0 || (shift == LastShift && next > 1))
                    {
                        return Unusual;
                    }

                    value |= (ulong)(next & 0x7F) << shift;
                }
            }

            var (kind, role) = (field.Kind, field.Role);
            passed = role == FieldRole.Single ? number : role == FieldRole.Repeated ? number - 1 : shape.LastChoice;
            if (value == 0 && role == FieldRole.Single && kind != FieldKind.Message)
            {
                return Unusual;
            }

            if ((tag & 7) == 0)
            {
                if (role == FieldRole.Repeated || !Fits(kind, value))
                {
                    return Unusual;
                }

                continue;
            }

            if ((tag & 7) != 2 || value > (ulong)(message.Length - at))
            {
                return Unusual;
            }

            if (kind != FieldKind.Bytes)
            {
                var inner = field.Inner is { } part && depth < DepthMax
                    ? DepthOf(part, message.Slice(at, (int)value), depth + 1)
                    : Unusual;
                if (inner == Unusual)
                {
                    return Unusual;
                }

                deepest = Math.Max(deepest, inner);
            }

            at += (int)value;
        }

        return deepest;
    }

    private static bool Fits(FieldKind kind, ulong value) => kind == FieldKind.Varint
        || (kind == FieldKind.Bool && value <= 1) || (kind == FieldKind.Enum && value <= int.MaxValue);
}

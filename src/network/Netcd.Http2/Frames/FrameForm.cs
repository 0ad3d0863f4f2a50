namespace Netcd.Http2.Frames;

/// <summary>
/// Checks that need no knowledge of the stream: the frame's length, and whether stream 0 is allowed (RFC 9113 section
/// 6). Every violation is a connection error, except a wrong PRIORITY length, which is a stream error.
/// </summary>
internal static class FrameForm
{
    internal const int SettingBytes = 6;

    /// <summary>Checks a frame. Returns false with the code and reason of the connection error.</summary>
    public static bool IsRight(in FrameHeader header, out Http2ErrorCode code, out string reason)
    {
        var problem = header.Type switch
        {
            FrameType.RstStream or FrameType.WindowUpdate when header.Length != 4 => "frame length is not 4",
            FrameType.Ping when header.Length != 8 => "PING length is not 8",
            FrameType.GoAway when header.Length < 8 => "GOAWAY is shorter than 8 bytes",
            FrameType.Settings when header.Length % SettingBytes != 0 => "SETTINGS length is not a multiple of 6",
            FrameType.Settings when header.Has(FrameFlags.Ack) && header.Length != 0 => "SETTINGS ACK with a payload",
            _ => null,
        };
        code = Http2ErrorCode.FrameSizeError;
        if (problem is null)
        {
            code = Http2ErrorCode.ProtocolError;
            problem = header.Type switch
            {
                FrameType.Headers when (header.StreamId & 1) == 0 => "HEADERS on a stream with an even ID",
                FrameType.Priority when header.StreamId == 0 => "PRIORITY on stream 0",
                FrameType.Settings or FrameType.Ping or FrameType.GoAway when header.StreamId != 0 =>
                    "connection frame on a stream other than 0",
                FrameType.PushPromise => "PUSH_PROMISE from a client",
                _ => null,
            };
        }

        reason = problem ?? "";
        return problem is null;
    }

    /// <summary>Checks the value of a client's setting (section 6.5.2).</summary>
    public static bool IsRight(SettingId id, uint value, out Http2ErrorCode code, out string reason)
    {
        (code, reason) = id switch
        {
            SettingId.EnablePush when value > 1 => (Http2ErrorCode.ProtocolError, "SETTINGS_ENABLE_PUSH out of range"),
            SettingId.InitialWindowSize when value > int.MaxValue =>
                (Http2ErrorCode.FlowControlError, "SETTINGS_INITIAL_WINDOW_SIZE out of range"),
            SettingId.MaxFrameSize when value is < FrameHeader.PayloadBytesMax or > 0xff_ffff =>
                (Http2ErrorCode.ProtocolError, "SETTINGS_MAX_FRAME_SIZE out of range"),
            _ => (Http2ErrorCode.NoError, ""),
        };
        return code == Http2ErrorCode.NoError;
    }
}

namespace Netcd.Http2.Frames;

/// <summary>Frame flags. The meaning of a bit depends on the frame type.</summary>
[Flags]
internal enum FrameFlags : byte
{
    None = 0,
    EndStream = 0x1,
    Ack = EndStream,
    EndHeaders = 0x4,
    Padded = 0x8,
    Priority = 0x20,
}

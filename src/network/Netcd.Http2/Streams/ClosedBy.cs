namespace Netcd.Http2.Streams;

/// <summary>How a stream ended. This decides how later frames for it are treated.</summary>
internal enum ClosedBy : byte
{
    /// <summary>The stream is no longer remembered.</summary>
    Unknown,

    /// <summary>Both sides sent END_STREAM. A further frame is a connection error.</summary>
    EndStream,

    /// <summary>The client reset the stream. A further frame is a stream error.</summary>
    ClientReset,

    /// <summary>
    /// We reset, refused or ignored the stream. Further frames are allowed, because the client may not have known.
    /// </summary>
    Us,
}

namespace Netcd.Http2.Tests;

/// <summary>
/// A row of the rule tables: the frames that a client sends after the handshake, and the expected result.
/// </summary>
/// <param name="Frames">The frames, sent at once.</param>
/// <param name="StreamId">The stream that is reset; 0 for a connection error or no error.</param>
/// <param name="Code">The expected error; null if the frames are valid.</param>
internal sealed record RuleCase(byte[][] Frames, int StreamId, Http2ErrorCode? Code)
{
    public static RuleCase Good(params byte[][] frames) => new(frames, 0, null);

    public static RuleCase Connection(Http2ErrorCode code, params byte[][] frames) => new(frames, 0, code);

    public static RuleCase Stream(int streamId, Http2ErrorCode code, params byte[][] frames) => new(frames, streamId, code);
}

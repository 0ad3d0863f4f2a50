namespace Netcd.Http2;

/// <summary>
/// Limits of one connection, each with its reason. A client that exceeds one gets ENHANCE_YOUR_CALM, unless stated
/// otherwise.
/// </summary>
public static class Http2Limits
{
    /// <summary>
    /// Maximum size of a header list. A gRPC request has less than 1 KiB, but tokens of 16 KiB exist. For a longer list
    /// the stream is reset with FRAME_SIZE_ERROR, as in grpc-go.
    /// </summary>
    public const int HeaderListBytesMax = 64 * 1024;

    /// <summary>
    /// Maximum size of an encoded header block that is still read to its end, so that a header list that is too long
    /// fails only its own call. A larger block closes the connection.
    /// </summary>
    public const int HeaderBlockBytesMax = 1024 * 1024;

    /// <summary>
    /// Maximum number of frames in one header block that are not full (CVE-2024-27316, CVE-2023-45288). Some encoders
    /// send small frames, but only attackers send many empty ones.
    /// </summary>
    public const int ContinuationFramesMax = 32;

    /// <summary>Size from which a frame counts as full: nearly the maximum frame size.</summary>
    public const int FullHeaderFrameBytes = 15 * 1024;

    /// <summary>
    /// Maximum number of open streams, whatever is advertised; etcd's default advertises no limit. It is ten times the
    /// number that one client was seen to hold, and costs less than 100 MB with a call object for each. Further streams
    /// get REFUSED_STREAM.
    /// </summary>
    public const int OpenStreamsMax = 100_000;

    /// <summary>
    /// Number of unanswered streams that a client may reset in a burst at <see cref="ResetCost.Full"/> cost
    /// (CVE-2023-44487).
    /// </summary>
    public const int ResetsBurst = 10_000;

    /// <summary>Number of unanswered resets forgiven each second. Every finished stream forgives one more.</summary>
    public const int ResetsPerSecond = 1_000;

    /// <summary>
    /// After waiting this long for a response, a client may reset the stream without being charged, because the
    /// limit on open streams then bounds the rate. The handler judges earlier resets.
    /// </summary>
    public static readonly TimeSpan ResetPatience = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Number of streams that we may have to reset in a burst because the client violated their rules (MadeYouReset,
    /// CVE-2025-8671). A correct client causes this only in races.
    /// </summary>
    public const int StreamErrorsBurst = 100;

    /// <summary>Number of stream errors forgiven each second.</summary>
    public const int StreamErrorsPerSecond = 10;

    /// <summary>
    /// Number of frames without data (PING, SETTINGS, empty DATA, WINDOW_UPDATE, PRIORITY, unknown types) that a client
    /// may send in a burst, in addition to those that useful frames pay for.
    /// </summary>
    public const int NuisanceBurst = 10_000;

    /// <summary>Number of such nuisance frames forgiven each second.</summary>
    public const int NuisancePerSecond = 1_000;

    /// <summary>
    /// Number of nuisance frames that each useful frame pays for, in either direction. A client may answer each DATA
    /// frame with two WINDOW_UPDATEs and a PING (grpc-go's bandwidth estimate), and may do the same for a request.
    /// </summary>
    public const int NuisancePerUsefulFrame = 4;

    /// <summary>
    /// Number of nuisance frames that useful frames can pay for in advance. A client that falls behind a fast watch
    /// stream sends the WINDOW_UPDATEs for a hundred thousand DATA frames when it catches up.
    /// </summary>
    public const int NuisanceCreditMax = 1_000_000;

    /// <summary>
    /// Number of received bytes that may wait for their handlers without using up the connection's window. This is
    /// the whole window of 42 streams.
    /// </summary>
    public const int AdvancedBytesMax = 32 * 1024 * 1024;

    /// <summary>
    /// How many nuisance frames a SETTINGS frame counts as, because it may have to visit all open streams.
    /// </summary>
    public const int NuisancePerSettings = 20;

    /// <summary>
    /// Number of PINGs that may violate the keepalive policy before the connection is closed. Same as in grpc-go.
    /// </summary>
    public const int PingStrikesMax = 2;

    /// <summary>
    /// Maximum number of output bytes that wait for the socket. More would only delay small responses.
    /// </summary>
    public const int OutputBytesMax = 128 * 1024;

    /// <summary>
    /// Size of the responses waiting for flow control at which the handler holds back new calls. Clients that request
    /// hundreds of values at once and read them at their own pace stay below it.
    /// </summary>
    public const int SendQueueBytesMax = 16 * 1024 * 1024;

    /// <summary>
    /// Maximum size of the frames that we send. It is small enough that one frame from each stream in turn causes no
    /// long delay.
    /// </summary>
    public const int FrameBytesMax = 16 * 1024;

    /// <summary>
    /// Maximum number of body bytes in a frame of a long response. Together with the frame header they fill a power of
    /// two, like the buffers.
    /// </summary>
    public const int BodyFrameBytesMax = FrameBytesMax - Frames.FrameHeader.SizeBytes;

    /// <summary>
    /// Minimum number of ended streams to remember, so that late frames can be told from invalid ones.
    /// </summary>
    public const int ClosedStreamsRemembered = 64;

    /// <summary>
    /// Maximum number of ended streams to remember, which takes 32 KiB. It applies to connections that had as many
    /// streams open. Both numbers are powers of two.
    /// </summary>
    public const int ClosedStreamsRememberedMax = 4096;

    /// <summary>Number of stream objects that a connection keeps for reuse.</summary>
    public const int PooledStreamsMax = 256;

    /// <summary>
    /// How long a draining connection waits for the answer to its PING before it sends the second GOAWAY. Same as in
    /// grpc-go.
    /// </summary>
    public static readonly TimeSpan DrainPingTimeout = TimeSpan.FromMinutes(1);

    /// <summary>How long the answer to a PING may wait: as long as kubeadm's members wait to report progress.</summary>
    public static readonly TimeSpan HeldPingTime = TimeSpan.FromSeconds(5);

    /// <summary>Minimum time between PINGs of a client without open streams. Same as in grpc-go.</summary>
    public static readonly TimeSpan IdlePingMinTime = TimeSpan.FromHours(2);
}

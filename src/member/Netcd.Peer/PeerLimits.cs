using Netcd.Base;
using Netcd.Base.TestBuilds;

namespace Netcd.Peer;

/// <summary>Limits on the resources that other members can use here, with the reason for each.</summary>
internal static class PeerLimits
{
    /// <summary>
    /// Longest raft message accepted from a peer, unless requests may be longer. Raft packs a mebibyte of entries into
    /// one, or a single entry of any size. The data of a snapshot message (members in v2 form) has a few kilobytes.
    /// etcd accepts 512 MiB.
    /// </summary>
    public const int MessageBytesMin = 64 * 1024 * 1024;

    /// <summary>
    /// Messages waiting on one stream (etcd: streamBufSize). Further ones are dropped; raft repeats them.
    /// </summary>
    public static int StreamMessagesMax => Knob.Of(4096, least: 8);

    /// <summary>
    /// Bytes of messages waiting on one stream. If a reader hangs while raft fills its window of 512 appends, the
    /// stream must not hold half a gigabyte of entries that the log has already released.
    /// </summary>
    public static int StreamBytesMax => Knob.Of(64 * 1024 * 1024, least: 8192);

    /// <summary>
    /// Encoded bytes between two flushes, so that the connection's buffer stays small. A flush waits until the socket
    /// has accepted them. A peer that accepts this much within <see cref="WriteTimeout"/> keeps its stream: 13 kB/s are
    /// enough.
    /// </summary>
    public static int StreamFlushBytes => Knob.Of(64 * 1024, least: 256);

    /// <summary>
    /// Largest append that may use the heartbeat stream while there is no append stream. On a slow link, a larger one
    /// would delay heartbeats, and the peer would campaign.
    /// </summary>
    public static int AppendBesideHeartbeatsBytes => Knob.Of(16 * 1024, least: 256);

    /// <summary>
    /// A larger batch is encoded and sent by the thread pool, not by the raft loop or the log writer. Sending a small
    /// one costs less than waking another thread; sending a large one would delay the next.
    /// </summary>
    public static int InlineBatchBytes => Knob.Of(128 * 1024, least: 256);

    /// <summary>Bytes read at once from a peer's stream. For longer messages the buffer grows as they arrive.</summary>
    public static int ReadBufferBytes => Knob.Of(64 * 1024, least: 512);

    /// <summary>Maximum length of the head of a peer's answer; etcd's have 200 bytes.</summary>
    public const int ResponseHeadBytesMax = 16 * 1024;

    /// <summary>Messages waiting for the pipeline of one peer (etcd: pipelineBufSize).</summary>
    public static int PipelineMessagesMax => Knob.Of(64, least: 1);

    /// <summary>Unfinished requests of one pipeline (etcd: connPerPipeline).</summary>
    public const int PipelineConnections = 4;

    /// <summary>
    /// Connections to one peer for requests other than raft's, mainly renewals of leases: one each for a round trip. A
    /// netcd peer accepts 1,000 connections and keeps idle ones for seconds. Six followers must leave room for streams.
    /// </summary>
    public const int RequestConnectionsMax = 128;

    /// <summary>The same limit for a peer that accepts only 100 connections.</summary>
    public const int FewRequestConnectionsMax = 12;

    /// <summary>
    /// Members that are only known from their requests. Each costs a pipeline, and a peer with a valid certificate
    /// could invent any number of them. This is far more than there are in a cluster that is being joined.
    /// </summary>
    public const int RemotesMax = 32;

    /// <summary>Size of the pieces in which a snapshot is read and sent: few calls, and little memory.</summary>
    public static int SnapshotPieceBytes => Knob.Of(256 * 1024, least: 4096);

    /// <summary>
    /// Size of the pieces in which a received snapshot is written to disk; there are two at once.
    /// </summary>
    public static int ReceivedPieceBytes => Knob.Of(256 * 1024, least: 4096);

    /// <summary>
    /// Requests with a snapshot that are handled at once. One of them is receiving. Others may still be syncing, or
    /// have yet to end because a newer leader sends its own.
    /// </summary>
    public const int IncomingSnapshotsMax = 4;

    /// <summary>Body of /leases and /leases/internal (etcd: maxLeaseHTTPRequestSize).</summary>
    public const int LeaseRequestBytesMax = 64 * 1024;

    /// <summary>Body of /members/hashkv: a revision in JSON.</summary>
    public const int HashRequestBytesMax = 4 * 1024;

    /// <summary>Maximum length of a peer's error text that is read.</summary>
    public const int ErrorBytesMax = 4 * 1024;

    /// <summary>Answers of /members, /version and similar routes; a member takes a few hundred bytes.</summary>
    public const int AnswerBytesMax = 1024 * 1024;

    /// <summary>Answer of /leases/internal, with all keys of a lease (etcd: maxLeaseHTTPResponseSize).</summary>
    public const int LeaseAnswerBytesMax = 100 * 1024 * 1024;

    /// <summary>
    /// Immediate redials after a stream was lost, because the port of a dying process may still accept connections,
    /// only to reset them.
    /// </summary>
    public const int QuickRedialsMax = 8;

    /// <summary>Time between these redials; all of them together take less than a tick.</summary>
    public static readonly TimeSpan QuickRedialInterval = TimeSpan.FromMilliseconds(4);

    /// <summary>
    /// A stream that lasted this long may be redialed at once. If it ended sooner, redials are limited.
    /// </summary>
    public static readonly TimeSpan QuickRedialRefill = TimeSpan.FromSeconds(1);

    /// <summary>At most one dial per stream in this time (etcd: rafthttp's rate limit).</summary>
    public static readonly TimeSpan RedialInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>A stream that brings nothing for this long is given up (etcd: ConnReadTimeout).</summary>
    public static readonly TimeSpan ReadTimeout = FlagDefaults.PeerTimeout;

    /// <summary>A stream whose peer takes nothing for this long is given up (etcd: ConnWriteTimeout).</summary>
    public static readonly TimeSpan WriteTimeout = FlagDefaults.PeerTimeout;

    /// <summary>
    /// Every stream sends something this often, so that its reader can tell a quiet peer from a dead one.
    /// </summary>
    public static readonly TimeSpan LinkHeartbeatInterval = ReadTimeout / 3;

    /// <summary>
    /// Time limit for connecting, in addition to the election timeout (etcd: Server.peerDialTimeout).
    /// </summary>
    public static readonly TimeSpan DialTimeoutBase = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Time limit for posting one message. etcd has none, so four hanging requests would block its pipeline.
    /// </summary>
    public static readonly TimeSpan PostTimeout = TimeSpan.FromSeconds(15);

    /// <summary>
    /// A message that has waited longer for a pipeline is dropped. After a process was suspended, its proposals use the
    /// pipeline for a second.
    /// </summary>
    public static readonly TimeSpan PipelineWaitMax = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long one piece of a snapshot may take, sending or receiving, because it pins pages or a file.
    /// </summary>
    public static readonly TimeSpan SnapshotStallTimeout = TimeSpan.FromSeconds(30);

    /// <summary>How long the receiver may work on a complete snapshot, which mainly means syncing it to disk.</summary>
    public static readonly TimeSpan SnapshotAnswerTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Time between two probes of a peer (rafthttp's proberInterval).</summary>
    public static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(4);

    /// <summary>A larger difference between clocks causes a warning (rafthttp's statusErrorInterval, prober).</summary>
    public static readonly TimeSpan ClockDifferenceMax = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Go's peers close a connection that was idle for 5 s. Ours must be closed before that, or a request is lost.
    /// </summary>
    public static readonly TimeSpan IdleConnectionTimeout = TimeSpan.FromSeconds(3);
}

using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Peer.Connections;
using Netcd.Peer.Pipeline;
using Netcd.Peer.Snapshots;
using Netcd.Peer.Streams;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;

namespace Netcd.Peer;

/// <summary>
/// The connection to one other member. A peer has two streams in each direction, pipelines and snapshots; a remote
/// only has the pipelines. Thread safe.
/// </summary>
internal sealed class PeerLink : IAsyncDisposable
{
    private const int ErrorLengthMax = 300;

    private readonly PeerContext _context;

    // Guards the outgoing streams, the activity and the last error.
    private readonly Lock _gate = new();
    private readonly OutgoingStream?[] _outgoing = new OutgoingStream?[2];
    private readonly IncomingStream[] _incoming;
    private readonly MessagePipeline _pipeline;

    // For proposals and reads. A member that wakes up fills the other pipeline with answers to old heartbeats.
    private readonly MessagePipeline _requests;
    private readonly SnapshotSender _snapshots;
    private long _activeSince;
    private bool _wasEstablished;
    private bool _isStopped;
    private (string Text, DateTimeOffset Time)? _lastError;

    // When the last link heartbeat was sent, and until when a late one has an effect. Written by the clock.
    private long _beatAt;
    private long _doubtUntil = long.MinValue;

    // Changed by any thread, with interlocked operations.
    private bool _hasClaimedRemoval;

    public PeerLink(MemberId id, IReadOnlyList<string> urls, bool isRemote, PeerContext context)
    {
        Id = id;
        Name = id.ToString();
        IsRemote = isRemote;
        Urls = new PeerUrlPicker(urls);
        _context = context;
        _beatAt = context.Time.GetTimestamp();
        Sent = context.Metrics.SentBytes.With(Name);
        Received = context.Metrics.ReceivedBytes.With(Name);
        _pipeline = new MessagePipeline(this, context, PeerLimits.PipelineMessagesMax);
        _requests = new MessagePipeline(this, context, PeerLimits.StreamMessagesMax);
        _snapshots = new SnapshotSender(this, context);
        _incoming = isRemote
            ? []
            :
            [
                new IncomingStream(StreamKind.Message, this, context),
                new IncomingStream(StreamKind.MsgApp, this, context),
            ];
    }

    public MemberId Id { get; }

    public IEnumerable<OutgoingStream> OutgoingStreams => _outgoing.OfType<OutgoingStream>();

    /// <summary>The id in hex.</summary>
    public string Name { get; }

    public bool IsRemote { get; }

    public PeerUrlPicker Urls { get; }

    public Counter Sent { get; }

    public Counter Received { get; }

    /// <summary>Timestamp since which the member is heard from; null if it is not.</summary>
    public long? ActiveSince => Volatile.Read(ref _activeSince) is var since && since == 0 ? null : since;

    /// <summary>Whether all four streams are connected.</summary>
    public bool IsWhole => Outgoing(StreamKind.Message) is not null && Outgoing(StreamKind.MsgApp) is not null
        && _incoming.Length > 0 && Array.TrueForAll(_incoming, static stream => stream.IsEstablished);

    public PeerContact Contact
    {
        get
        {
            lock (_gate)
            {
                return new PeerContact(Id, IsActive: _activeSince != 0, _lastError);
            }
        }
    }

    private string LocalName => _context.Gate.Host?.Id.ToString() ?? "";

    // A peer closes streams that stay silent, and gives up dials that get no answer. A process that was suspended
    // learns of that only after it has written to them. A second later, it has only live streams again.
    private bool MayHaveDeadStreams => IsBeatOverdue || _context.Time.GetTimestamp() < Volatile.Read(ref _doubtUntil);

    private OutgoingStream? LiveStream => MayHaveDeadStreams ? null : Outgoing(StreamKind.Message);

    private bool IsBeatOverdue =>
        _context.Time.GetElapsedTime(Volatile.Read(ref _beatAt)) > 2 * PeerLimits.LinkHeartbeatInterval;

    public void Start()
    {
        foreach (var stream in _incoming)
        {
            stream.Start();
        }
    }

    /// <summary>Adds a message to the stream for its kind; false if it was dropped.</summary>
    public bool TrySend(Message message)
    {
        if (TryAdd(message))
        {
            return true;
        }

        _context.Metrics.SentFailures.With(Name).Increment();
        return false;
    }

    /// <summary>Sends a proposal or a read from a pipeline on the faster stream, if that works again.</summary>
    public bool TryReturnToStream(Message message)
    {
        if (!IsRequest(message) || LiveStream is not { } stream || !stream.TryAdd(message))
        {
            return false;
        }

        stream.Flush();
        return true;
    }

    // Clients wait for these two. Raft never repeats a proposal, and a read only after half a second.
    private static bool IsRequest(Message message) => message.Type is MessageType.Prop or MessageType.ReadIndex;

    private bool TryAdd(Message message)
    {
        if (IsRequest(message) && LiveStream is null && _requests.TryAdd(message))
        {
            return true;
        }

        var isAppend = message.Type == MessageType.App;
        if (isAppend && Outgoing(StreamKind.MsgApp) is { } appends)
        {
            return appends.TryAdd(message);
        }

        if (Outgoing(StreamKind.Message) is not { } stream)
        {
            return _pipeline.TryAdd(message);
        }

        // Raft repeats an append that is dropped here, and its own stream will be connected by then.
        return !(isAppend && OutgoingStream.WeightOf(message) > PeerLimits.AppendBesideHeartbeatsBytes)
            && stream.TryAdd(message);
    }

    /// <summary>Sends the added messages.</summary>
    public void Flush()
    {
        Outgoing(StreamKind.Message)?.Flush();
        Outgoing(StreamKind.MsgApp)?.Flush();
    }

    public void SendSnapshot(OutgoingSnapshot snapshot) => _snapshots.Send(snapshot);

    /// <summary>
    /// Handles a stream that the peer has opened, which replaces an earlier one. False if this peer was removed.
    /// </summary>
    public bool TryAttach(OutgoingStream stream)
    {
        OutgoingStream? old;
        lock (_gate)
        {
            if (_isStopped)
            {
                return false;
            }

            ref var place = ref _outgoing[(int)stream.Kind];
            old = place;
            place = stream;
        }

        old?.Close();
        return true;
    }

    public void Detach(OutgoingStream stream)
    {
        lock (_gate)
        {
            ref var place = ref _outgoing[(int)stream.Kind];
            if (ReferenceEquals(place, stream))
            {
                place = null;
            }
        }

        stream.Close();
    }

    /// <summary>Sends link heartbeats, which are due or late.</summary>
    public void Beat(bool isLate)
    {
        // In this order, so that MayHaveDeadStreams stays true in between.
        var now = _context.Time.GetTimestamp();
        if (IsBeatOverdue)
        {
            Volatile.Write(ref _doubtUntil, now + _context.Time.TimestampFrequency);
        }

        Volatile.Write(ref _beatAt, now);
        Outgoing(StreamKind.Message)?.Beat(isLate);
        Outgoing(StreamKind.MsgApp)?.Beat(isLate);

        // A request can time out after the streams are back. In etcd the peer then stays inactive until they break.
        if (ActiveSince is null && IsWhole)
        {
            OnActive(isStream: true);
        }
    }

    public void CheckSilence(bool isLate)
    {
        foreach (var stream in _incoming)
        {
            stream.CheckSilence(isLate);
        }
    }

    /// <summary>Notes that a message was sent or received.</summary>
    public void OnActive(bool isStream)
    {
        lock (_gate)
        {
            _wasEstablished |= isStream;
            if (_activeSince != 0 || _isStopped)
            {
                return;
            }

            _activeSince = _context.Time.GetTimestamp() | 1;
        }

        _context.Metrics.ActivePeers.With(LocalName, Name).Increment();
        PeerLog.PeerActive(_context.Logger, Id);
    }

    /// <summary>Keeps the reason why a stream from the peer has failed. Anybody who may read metrics gets it.</summary>
    public void NoteError(string problem)
    {
        var now = _context.Time.GetUtcNow();
        lock (_gate)
        {
            _lastError = (problem[..Math.Min(problem.Length, ErrorLengthMax)], now);
        }
    }

    /// <summary>
    /// Notes a failure. A stream that was merely interrupted does not count yet, as in rafthttp, because the next dial
    /// will show whether the peer is there.
    /// </summary>
    public void OnInactive(string source, string url, string problem, bool isBroken)
    {
        if (isBroken)
        {
            PeerLog.StreamLost(_context.Logger, source, Id, problem);
            return;
        }

        lock (_gate)
        {
            if (_activeSince == 0)
            {
                return;
            }

            _activeSince = 0;
        }

        _context.Metrics.ActivePeers.With(LocalName, Name).Add(-1);
        _context.Metrics.DisconnectedPeers.With(LocalName, Name).Increment();
        PeerLog.PeerInactive(_context.Logger, Id, source, url, problem);
    }

    /// <summary>
    /// Called when every address of the peer refuses connections. If it was connected before and none of its streams is
    /// left, its process is gone, and everything that it sent has been delivered.
    /// </summary>
    public void OnRefused()
    {
        lock (_gate)
        {
            if (!_wasEstablished || _incoming.Any(stream => stream.IsEstablished))
            {
                return;
            }

            _wasEstablished = false;
        }

        PeerLog.PeerGone(_context.Logger, Id);
        _context.Gate.ReportDisconnected(Id);
    }

    /// <summary>
    /// Handles the answer that this member was removed, which every stream gets repeatedly. It is reported once for
    /// each peer, because the member may have refuted the claim of another.
    /// </summary>
    public void OnRemovalClaimed()
    {
        if (!Interlocked.Exchange(ref _hasClaimedRemoval, true))
        {
            _context.Gate.ReportRemovedFromCluster(Id);
            PeerLog.RemovedFromCluster(_context.Logger, Id);
        }
    }

    public async ValueTask DisposeAsync()
    {
        bool wasActive;
        lock (_gate)
        {
            (wasActive, _activeSince, _isStopped) = (_activeSince != 0, 0, true);
        }

        if (wasActive)
        {
            _context.Metrics.ActivePeers.With(LocalName, Name).Add(-1);
        }

        Outgoing(StreamKind.Message)?.Close();
        Outgoing(StreamKind.MsgApp)?.Close();
        await Task.WhenAll(_incoming.Select(stream => stream.DisposeAsync().AsTask()));
        await _pipeline.DisposeAsync();
        await _requests.DisposeAsync();
        await _snapshots.DisposeAsync();
    }

    private OutgoingStream? Outgoing(StreamKind kind) => Volatile.Read(ref _outgoing[(int)kind]);
}

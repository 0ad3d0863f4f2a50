using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;
using Netcd.Proxy.Kv;

namespace Netcd.Proxy.Watch;

/// <summary>A watcher of a client. Source: server/proxy/grpcproxy/watcher.go.</summary>
internal sealed class ProxyWatcher(WatchOutput output, long id, WatchCreateRequest request, ForwardedCaller caller)
{
    private readonly EventFilter _filter = EventFilter.Of(request);
    private readonly TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ResponseHeader? _progress;
    private ResponseHeader? _lastHeader;

    public KeyInterval Interval { get; } = new(request.Key, request.RangeEnd);

    public ForwardedCaller Caller { get; } = caller;

    public long Id { get; } = id;

    /// <summary>A member's header from just before the watcher was created.</summary>
    public ResponseHeader KnownHeader { get; init; } = new();

    /// <summary>A revision that the members had reached before the watcher was created.</summary>
    public long KnownRevision => KnownHeader.Revision;

    /// <summary>Completes when the answer to the create request is queued for the client.</summary>
    public Task Answered => _answered.Task;

    /// <summary>Whether the members refused the watch. Valid once <see cref="Answered"/> has completed.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>
    /// The client knows that the watcher has everything up to this revision. Guarded by the lock of its output, once
    /// the watcher is created.
    /// </summary>
    public long ToldRevision { get; set; } = request.StartRevision - 1;

    /// <summary>Whether the client was told that the watcher is canceled. Guarded by the lock of its output.</summary>
    public bool IsEndTold { get; set; }

    // The members below belong to the range that the watcher is in, under that range's lock, or otherwise to the loop
    // of its stream.

    /// <summary>
    /// The first revision whose events the watcher has not received; 0 until its watch has been created.
    /// </summary>
    public long NextRevision { get; private set; } = request.StartRevision;

    /// <summary>The broadcast that serves the watcher; null while it is set aside, and after it has ended.</summary>
    public Broadcast? Source { get; set; }

    /// <summary>Whether the watcher was canceled by the client or the members, so that no more events follow.</summary>
    public bool IsOver { get; set; }

    /// <summary>Whether the client has been notified that the watch was created.</summary>
    public bool IsCreated { get; private set; }

    public ResponseHeader LastHeader
    {
        get => _lastHeader ?? KnownHeader;
        private set => _lastHeader = value;
    }

    /// <summary>
    /// Header of the last progress notification since this was set to null: the watcher has received everything up to
    /// its revision. Used by any thread.
    /// </summary>
    public ResponseHeader? Progress
    {
        get => _progress;
        set => _progress = value;
    }

    /// <summary>
    /// Sends a response of the members. Returns false if the client's stream has no room. Nothing was sent then, and
    /// the stream has set the watcher aside.
    /// </summary>
    public bool TrySend(EventBatch batch)
    {
        var response = batch.Response;
        if (response.Created)
        {
            TakeCreated(batch);
            return true;
        }

        if (batch.IsProgress)
        {
            TakeProgress(batch);
            return true;
        }

        if (batch.Encoded(NextRevision, _filter) is { } events)
        {
            if (!output.TrySend(this, HeadOf(batch.EventHeader), events, batch.LastEventRevision))
            {
                // The watcher's last event may be much older than this one, and compacted by the time it continues.
                NextRevision = batch.FirstRevision(NextRevision, _filter);
                return false;
            }

            LastHeader = response.Header ?? LastHeader;
        }

        NextRevision = Math.Max(NextRevision, batch.LastEventRevision + 1);
        return true;
    }

    /// <summary>Notifies the client that the watch was created, when the watcher joins an existing one.</summary>
    /// <param name="header">The last header of the existing watch.</param>
    public void SendCreated(ResponseHeader? header = null)
    {
        if (!IsCreated)
        {
            IsCreated = true;
            LastHeader = header?.Revision > LastHeader.Revision ? header : LastHeader;
            output.Post(new WatchResponse { Header = LastHeader, WatchId = Id, Created = true }.ToByteArray());
            _answered.SetResult();
        }
    }

    /// <summary>Notifies the client that the watch was canceled.</summary>
    public void SendCanceled(string reason, long compactRevision, ResponseHeader? header)
    {
        LastHeader = header ?? LastHeader;
        if (!IsCreated && compactRevision == 0 && reason.Length > 0)
        {
            // A refusal is one response, as at a member. A client would continue from the revision of a creation.
            IsCreated = IsRefused = true;
            var refusal = new WatchResponse
            {
                Header = LastHeader, WatchId = -1, Created = true, Canceled = true, CancelReason = reason,
            };
            output.PostEnd(this, refusal.ToByteArray(), isRefusal: true);
            _answered.SetResult();
            return;
        }

        // Clients create one watcher at a time, and would wait forever for the answer.
        SendCreated();
        output.PostEnd(this, new WatchResponse
        {
            Header = LastHeader, WatchId = Id, Canceled = true, CompactRevision = compactRevision,
            CancelReason = reason,
        }.ToByteArray());
    }

    private void TakeCreated(EventBatch batch)
    {
        if (IsCreated)
        {
            return;
        }

        if (NextRevision == 0)
        {
            NextRevision = batch.Revision + 1;
            ToldRevision = batch.Revision;
        }

        IsCreated = true;
        LastHeader = batch.Response.Header ?? LastHeader;
        output.Post(HeadOf(batch.Response.Header, isCreation: true));
        _answered.SetResult();
    }

    private void TakeProgress(EventBatch batch)
    {
        // The watcher starts later, or has come from a broadcast that was ahead of this one.
        if (batch.Revision < NextRevision - 1)
        {
            return;
        }

        NextRevision = batch.Revision + 1;

        // A notification for all watches answers a request, which may be another client's.
        if (request.ProgressNotify && batch.Response.WatchId >= 0)
        {
            LastHeader = batch.Response.Header;
            output.PostProgress(this, HeadOf(batch.Response.Header), batch.Revision);
        }

        Progress = batch.Response.Header;
        output.Progressed?.Invoke();
    }

    private byte[] HeadOf(ResponseHeader? header, bool isCreation = false) =>
        new WatchResponse { Header = header, WatchId = Id, Created = isCreation }.ToByteArray();
}

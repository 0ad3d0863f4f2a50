namespace Netcd.Http2.Policy;

/// <summary>
/// Checks a client's PINGs against the keepalive policy, as grpc-go does (handlePing in
/// internal/transport/http2_server.go). A PING too soon after the previous one is a strike. Sending headers or data
/// resets the strikes, because clients measure the bandwidth with PINGs while they receive.
/// </summary>
internal struct PingStrikes(Http2Settings settings)
{
    private readonly long _minTime = Ticks(settings, settings.KeepaliveMinTime);
    private readonly long _idleMinTime = Ticks(settings, Http2Limits.IdlePingMinTime);
    private readonly bool _permitWithoutStream = settings.KeepalivePermitWithoutStream;
    private bool _sentSince;
    private bool _pinged;
    private int _strikes;
    private long _lastPing;

    /// <summary>Called when headers or data have been sent.</summary>
    public void OnSent() => _sentSince = true;

    /// <summary>Counts a PING. Returns false if there were too many strikes.</summary>
    public bool TryPing(long now, int openStreams)
    {
        if (_minTime == 0)
        {
            return true;
        }

        if (_sentSince)
        {
            _sentSince = false;
            _strikes = 0;
        }
        else if (_pinged)
        {
            var minTime = openStreams == 0 && !_permitWithoutStream ? _idleMinTime : _minTime;
            _strikes += now - _lastPing < minTime ? 1 : 0;
        }

        _pinged = true;
        _lastPing = now;
        return _strikes <= Http2Limits.PingStrikesMax;
    }

    private static long Ticks(Http2Settings settings, TimeSpan time) =>
        Timestamps.Of(time, settings.TimestampFrequency);
}

namespace Netcd.Http2.Policy;

/// <summary>Decides when to send a PING to a silent client, and when to close its connection.</summary>
internal struct Keepalive(Http2Settings settings)
{
    private readonly long _interval = Timestamps.Of(settings.KeepaliveInterval, settings.TimestampFrequency);
    private readonly long _timeout = Timestamps.Of(settings.KeepaliveTimeout, settings.TimestampFrequency);
    private long _lastRead;
    private long _pingSent;
    private bool _isPingOut;

    /// <summary>Called when bytes have arrived. Any bytes show that the client is alive.</summary>
    public void OnRead(long now)
    {
        _lastRead = now;
        _isPingOut = false;
    }

    /// <summary>Checks the deadlines.</summary>
    /// <param name="now">The current timestamp.</param>
    /// <param name="sendPing">Whether to send a PING now.</param>
    /// <param name="next">The timestamp of the next check.</param>
    /// <returns>False if the client has not answered in time.</returns>
    public bool TryTick(long now, out bool sendPing, out long next)
    {
        sendPing = false;
        next = long.MaxValue;
        if (_interval == 0)
        {
            return true;
        }

        if (_isPingOut)
        {
            next = _pingSent + _timeout;
            return now < next;
        }

        next = _lastRead + _interval;
        if (now >= next)
        {
            sendPing = true;
            _isPingOut = true;
            _pingSent = now;
            next = now + _timeout;
        }

        return true;
    }
}

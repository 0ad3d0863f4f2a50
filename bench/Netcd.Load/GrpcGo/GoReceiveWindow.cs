using System.Diagnostics;
using Netcd.Http2.Frames;

namespace Netcd.Load.GrpcGo;

/// <summary>
/// The receive window of a grpc-go connection. Received data causes a WINDOW_UPDATE and a PING, unless a PING is under
/// way. The window grows if most of it fills before the PING is answered.
/// </summary>
internal sealed class GoReceiveWindow(FrameWriter output)
{
    public const int InitialBytes = 65535;

    private const int BytesMax = 16 << 20;

    private int _unreturnedBytes;
    private int _bytesSincePing;
    private long _pingTime;
    private long _pings;
    private double _roundTripSeconds;
    private double _bytesPerSecondMax;

    /// <summary>The size of the connection's window, and of the window of each stream.</summary>
    public int SizeBytes { get; private set; } = InitialBytes;

    public void OnData(int bytes)
    {
        var needsPing = _pingTime == 0 && SizeBytes < BytesMax;
        _unreturnedBytes += bytes;
        if (needsPing || _unreturnedBytes >= SizeBytes / 4)
        {
            output.WriteWindowUpdate(0, _unreturnedBytes);
            _unreturnedBytes = 0;
        }

        _bytesSincePing = needsPing ? bytes : _bytesSincePing + bytes;
        if (needsPing)
        {
            output.WritePing([2, 4, 16, 16, 9, 14, 7, 7], acknowledge: false);
            _pingTime = Stopwatch.GetTimestamp();
        }
    }

    /// <summary>Throws if the last PING has waited too long. A server saves work if it never answers one.</summary>
    public void CheckPing(TimeSpan limit)
    {
        if (_pingTime != 0 && Stopwatch.GetElapsedTime(_pingTime) > limit)
        {
            throw new LoadException($"the server did not answer a PING within {limit.TotalSeconds} s");
        }
    }

    public void OnPingAnswered()
    {
        var weight = ++_pings < 10 ? 1.0 / _pings : 0.9;
        _roundTripSeconds = double.Lerp(_roundTripSeconds, Stopwatch.GetElapsedTime(_pingTime).TotalSeconds, weight);
        _pingTime = 0;
        var bytesPerSecond = _bytesSincePing / _roundTripSeconds;
        if (bytesPerSecond >= _bytesPerSecondMax && _bytesSincePing >= SizeBytes * 0.66)
        {
            var size = Math.Min(2 * _bytesSincePing, BytesMax);
            output.WriteWindowUpdate(0, size - SizeBytes);
            output.WriteSettings([(SettingId.InitialWindowSize, (uint)size)]);
            SizeBytes = size;
        }

        _bytesPerSecondMax = Math.Max(_bytesPerSecondMax, bytesPerSecond);
    }
}

using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Netcd.Grpc.Server.Calls;
using Netcd.Grpc.Server.Timers;
using Netcd.Grpc.Server.Web;
using Netcd.Grpc.Wire;
using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>State that the connections of a host share.</summary>
internal sealed class CodecServer : IDisposable
{
    private static readonly TimeSpan GrpcDefaultMinTime = TimeSpan.FromMinutes(5);

    private readonly Http2Settings _settings;
    private readonly Http2Settings _settingsBehindTls;
    private long _heldWriteBytes;

    public CodecServer(GrpcHostOptions options, WebApplication application, HandlerFault fault)
    {
        Options = options;
        Application = application;
        Fault = fault;
        Deadlines = new Deadlines(options.Time);
        _settings = Http2SettingsOf(options);
        _settingsBehindTls = _settings with { KeepaliveMinTime = TimeSpan.Zero };
    }

    public GrpcHostOptions Options { get; }

    public GrpcLimits Limits => Options.Limits;

    public MethodTable Methods => Options.Methods;

    public ICallObserver? Observer => Options.Observer;

    public TimeProvider Time => Options.Time;

    public WebApplication Application { get; }

    public HandlerFault Fault { get; }

    public Deadlines Deadlines { get; }

    /// <summary>The memory of the writes that wait for their connection's share. Thread safe.</summary>
    public long HeldWriteBytes => Volatile.Read(ref _heldWriteBytes);

    public void AddHeldWriteBytes(long change) => Interlocked.Add(ref _heldWriteBytes, change);

    /// <summary>
    /// Returns the settings for a connection. Behind TLS, etcd lets Go's web server handle HTTP/2, which answers every
    /// PING. Elsewhere grpc-go's keepalive policy applies.
    /// </summary>
    public Http2Settings SettingsOf(ConnectionContext connection) =>
        connection.Features.Get<ITlsHandshakeFeature>() is not null
            && connection.Features.Get<ListenerOptions>() is { } listener && Application.ServesWeb(listener)
            ? _settingsBehindTls
            : _settings;

    public async Task ServeAsync(ConnectionContext connection)
    {
        await new ConnectionDriver(this, connection).RunAsync();
        await Workers.Endings;
        if (connection.Features.Get<IConnectionLifetimeNotificationFeature>()
            is { ConnectionClosedRequested.IsCancellationRequested: true })
        {
            await Departure.WaitAsync(connection);
        }
    }

    /// <summary>Returns the timestamp at which a call expires; 0 for never.</summary>
    public long Due(in RequestHead head, long now)
    {
        if (!head.HasTimeout)
        {
            return 0;
        }

        var length = head.Timeout.TotalSeconds * Time.TimestampFrequency;
        return length > long.MaxValue / 2 ? 0 : Math.Max(1, now + (long)length);
    }

    public void Dispose() => Deadlines.Dispose();

    private static Http2Settings Http2SettingsOf(GrpcHostOptions options)
    {
        var limits = options.Limits;
        var pings = limits.KeepAliveInterval > TimeSpan.Zero && limits.KeepAliveTimeout > TimeSpan.Zero;
        return new Http2Settings
        {
            ConcurrentStreamsMax = limits.StreamsPerConnectionMax,
            HeaderListBytesMax = limits.HeaderBytesMax,
            TimestampFrequency = options.Time.TimestampFrequency,
            HandshakeTimeout = limits.PrefaceTimeout,
            KeepaliveInterval = pings ? limits.KeepAliveInterval : TimeSpan.Zero,
            KeepaliveTimeout = limits.KeepAliveTimeout,

            // If the flag is 0, etcd keeps grpc-go's default.
            KeepaliveMinTime = limits.KeepAliveMinTime > TimeSpan.Zero ? limits.KeepAliveMinTime : GrpcDefaultMinTime,
            OutputBytesMax = limits.ConnectionOutputBytesMax,
        };
    }
}

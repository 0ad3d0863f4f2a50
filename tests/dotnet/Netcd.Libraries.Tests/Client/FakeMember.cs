using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.TestKit;

namespace Netcd.Client.Tests;

/// <summary>
/// A server on a loopback port that answers every call with an empty message, or behaves like a failing member.
/// </summary>
internal sealed class FakeMember : IDisposable
{
    private const int FrameHeaderBytes = 9;
    private const int TroubledCalls = 3;
    private const byte Headers = 1;
    private const byte Reset = 3;
    private const byte Settings = 4;
    private const byte GoAway = 7;
    private const byte EndStream = 1;
    private const byte EndHeaders = 4;

    // HPACK: a literal field whose name is :status.
    private const byte Status = 8;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly FakeConduct _conduct;
    private int _connections;
    private int _calls;

    public FakeMember(FakeConduct conduct)
    {
        _conduct = conduct;
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Endpoint => _listener.LocalEndpoint.ToString()!; // Not null, because it is listening.

    /// <summary>Number of connections that it has accepted.</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <summary>Number of calls that it has answered.</summary>
    public int Calls => Volatile.Read(ref _calls);

    /// <summary>Whether it answers every call with "unavailable", like a member without a leader.</summary>
    public bool IsAway { get; set; }

    /// <summary>Waits until a condition holds for the member.</summary>
    public async Task UntilAsync(Func<FakeMember, bool> isTrue)
    {
        await Eventually.TrueAsync(() => isTrue(this));
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var client = await _listener.AcceptTcpClientAsync();
                Interlocked.Increment(ref _connections);
                if (_conduct == FakeConduct.Closes)
                {
                    client.Dispose();
                }
                else if (_conduct == FakeConduct.ResetsConnections)
                {
                    client.Client.Close(timeout: 0);
                }
                else if (_conduct != FakeConduct.Hangs)
                {
                    _ = ServeAsync(client);
                }
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var _ = client;
        var stream = client.GetStream();
        try
        {
            await stream.ReadExactlyAsync(new byte["PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".Length]);
            if (_conduct == FakeConduct.SpeaksHttp1)
            {
                await stream.WriteAsync("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n"u8.ToArray());
                return;
            }

            await stream.WriteAsync(Frame(Settings, 0, 0, []));
            var header = new byte[FrameHeaderBytes];
            while (true)
            {
                await stream.ReadExactlyAsync(header);
                await stream.ReadExactlyAsync(new byte[(header[0] << 16) | (header[1] << 8) | header[2]]);
                if (header[3] == Settings && header[4] == 0)
                {
                    await stream.WriteAsync(Frame(Settings, 1, 0, []));
                }
                else if (header[3] == Headers && _conduct == FakeConduct.Drains)
                {
                    // NO_ERROR, and no stream was accepted.
                    await stream.WriteAsync(Frame(GoAway, 0, 0, new byte[8]));
                    return;
                }
                else if (header[3] <= Headers && _conduct != FakeConduct.GoesSilent
                    && ((header[4] & EndStream) != 0 || _conduct == FakeConduct.RefusesStreams))
                {
                    var call = Interlocked.Increment(ref _calls);
                    await stream.WriteAsync(Answer(BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(5)), call));
                    if (_conduct == FakeConduct.StopsDuringCall)
                    {
                        client.Client.Shutdown(SocketShutdown.Send);
                    }
                }
            }
        }
        catch (IOException)
        {
            // The client has closed the connection.
        }
    }

    private byte[] Answer(int streamId, int call)
    {
        if (_conduct == FakeConduct.FindsAMember && call <= TroubledCalls)
        {
            byte[] unavailable = [Status, 3, .. "503"u8];
            return
            [
                .. Frame(Headers, EndHeaders, streamId, [.. unavailable, .. Field("content-type", "text/html")]),
                .. Frame(0, EndStream, streamId, "<html>no member</html>"u8.ToArray()),
            ];
        }

        if (call == 1 && _conduct is FakeConduct.StopsDuringCall or FakeConduct.ResetsCall)
        {
            // NO_ERROR, and the GOAWAY's last stream is the highest possible.
            return _conduct == FakeConduct.ResetsCall
                ? Frame(Reset, 0, streamId, new byte[4])
                : Frame(GoAway, 0, 0, [0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0]);
        }

        byte[] head = [0x88, .. Field("content-type", "application/grpc")];
        var (code, text) = _conduct switch
        {
            FakeConduct.IsLearner => ("14", EtcdErrors.NotSupportedForLearner),
            FakeConduct.RefusesStreams => ("9", EtcdErrors.NotSupportedForLearner),
            FakeConduct.FindsItsLeader when call <= TroubledCalls => ("4", "context deadline exceeded"),
            FakeConduct.TimesOutAtFirst when call <= TroubledCalls => ("4", "upstream request timeout"),
            FakeConduct.CancelsAtFirst when call <= TroubledCalls => ("1", "context canceled"),
            _ when IsAway => ("14", "etcdserver: request timed out"),
            _ => ("0", ""),
        };
        return code != "0"
            ? Frame(
                Headers,
                EndHeaders | EndStream,
                streamId,
                [.. head, .. Field("grpc-status", code), .. Field("grpc-message", text)])
            :
            [
                .. Frame(Headers, EndHeaders, streamId, head),
                .. Frame(0, 0, streamId, new byte[5]),
                .. Frame(Headers, EndHeaders | EndStream, streamId, Field("grpc-status", "0")),
            ];
    }

    private static byte[] Field(string name, string value) =>
        [0, (byte)name.Length, .. Encoding.ASCII.GetBytes(name), (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];

    private static byte[] Frame(byte type, byte flags, int streamId, byte[] payload)
    {
        var frame = new byte[FrameHeaderBytes + payload.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, payload.Length << 8);
        frame[3] = type;
        frame[4] = flags;
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(5), streamId);
        payload.CopyTo(frame, FrameHeaderBytes);
        return frame;
    }
}

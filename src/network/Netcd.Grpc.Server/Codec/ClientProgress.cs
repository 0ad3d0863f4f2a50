using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// Finds out how many of the sent bytes the client's system has acknowledged, with Linux's TCP statistics.
/// </summary>
internal sealed class ClientProgress(ConnectionContext connection)
{
    // IPPROTO_TCP, TCP_INFO, and the offsets of tcpi_unacked, tcpi_bytes_acked and tcpi_notsent_bytes in struct
    // tcp_info.
    private const int TcpLevel = 6;
    private const int InfoOption = 11;
    private const int UnacknowledgedOffset = 24;
    private const int AcknowledgedBytesOffset = 120;
    private const int UnsentOffset = 144;
    private const int InfoBytes = 256;

    // A smaller number may be only pings, which the client's system acknowledges even if the program hangs.
    private const long BytesMin = 4096;

    private readonly Socket? _socket = connection.Features.Get<IConnectionSocketFeature>()?.Socket;
    private long _taken;

    /// <summary>Whether the client has acknowledged everything.</summary>
    public bool HasEverything()
    {
        Span<byte> info = stackalloc byte[InfoBytes];
        return !TryRead(info)
            || (BitConverter.ToInt32(info[UnacknowledgedOffset..]) == 0
                && BitConverter.ToInt32(info[UnsentOffset..]) == 0);
    }

    /// <summary>
    /// Whether the client has acknowledged more since the last call. A client that only reads slowly is alive.
    /// </summary>
    public bool HasTakenMore()
    {
        Span<byte> info = stackalloc byte[InfoBytes];
        var taken = TryRead(info) ? BitConverter.ToInt64(info[AcknowledgedBytesOffset..]) : 0;
        var isMore = taken - _taken >= BytesMin;
        _taken = isMore ? taken : _taken;
        return isMore;
    }

    private bool TryRead(Span<byte> info)
    {
        try
        {
            return _socket is { ProtocolType: ProtocolType.Tcp }
                && _socket.GetRawSocketOption(TcpLevel, InfoOption, info) >= UnsentOffset + sizeof(int);
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }
}

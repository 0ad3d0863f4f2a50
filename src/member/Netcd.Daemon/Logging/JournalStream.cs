using System.Net.Sockets;
using System.Text;

namespace Netcd.Daemon.Logging;

/// <summary>
/// Sends each line to systemd's journal with its priority, so that <c>journalctl -p</c> can filter by level. Lines that
/// the journal does not accept go to another stream. Each write must contain one line.
/// </summary>
/// <remarks>The protocol is described at systemd.io/JOURNAL_NATIVE_PROTOCOL.</remarks>
internal sealed class JournalStream(string socketPath, Stream fallback) : LogStream
{
    public const string SystemSocket = "/run/systemd/journal/socket";

    // The level in a JSON line, and its priority in syslog.
    private static readonly (string Level, int Priority)[] Priorities =
    [
        ("debug", 7), ("info", 6), ("warn", 4), ("error", 3), ("panic", 2), ("fatal", 2),
    ];

    private readonly string _identifier = Path.GetFileName(Environment.ProcessPath ?? "etcd");
    private Socket? _socket;

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        var line = buffer.TrimEnd((byte)'\n');
        try
        {
            _socket ??= Connect();
            _socket.Send([
                .. Encoding.UTF8.GetBytes($"PRIORITY={PriorityOf(line)}\nSYSLOG_IDENTIFIER={_identifier}\nMESSAGE="),
                .. line, (byte)'\n',
            ]);
        }
        catch (SocketException)
        {
            // There is no journal, or the line is too long for a datagram.
            _socket?.Dispose();
            _socket = null;
            fallback.Write(buffer);
        }
    }

    public override void Flush() => fallback.Flush();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _socket?.Dispose();
            fallback.Dispose();
        }

        base.Dispose(disposing);
    }

    private static int PriorityOf(ReadOnlySpan<byte> line)
    {
        const int Information = 6;
        foreach (var (level, priority) in Priorities)
        {
            if (line.StartsWith(Encoding.UTF8.GetBytes($"{{\"level\":\"{level}\"")))
            {
                return priority;
            }
        }

        return Information;
    }

    private Socket Connect()
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(socketPath));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}

using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Netcd.Conformance.Infrastructure;

/// <summary>
/// Reserves loopback ports until they are returned or this process exits. The ports are outside the kernel's ephemeral
/// range. Otherwise a client could get the port before its server does, or connect to itself. A socket name marks each
/// port as taken for other runs of these tests.
/// </summary>
internal static class FreePorts
{
    private const int First = 14000;
    private const int Last = 32000;

    private static readonly Lock Gate = new();
    private static readonly (int First, int Last) Ephemeral = ReadEphemeral();

    // Kept until the port is returned or the process exits.
    private static readonly Dictionary<int, Socket> Marks = [];

    private static int _next = First + (Environment.ProcessId * 37 % (Last - First));

    public static int Take()
    {
        lock (Gate)
        {
            for (var tried = 0; tried <= Last - First; tried++)
            {
                _next = _next >= Last ? First : _next + 1;
                if ((_next < Ephemeral.First || _next > Ephemeral.Last || IsAllEphemeral) && TryMark(_next)
                    && IsFree(_next))
                {
                    return _next;
                }
            }
        }

        throw new InvalidOperationException("no port is free");
    }

    /// <summary>Returns a port on which nothing listens any more.</summary>
    public static void Return(int port)
    {
        lock (Gate)
        {
            if (Marks.Remove(port, out var mark))
            {
                mark.Dispose();
            }
        }
    }

    // Whether the host's ephemeral range includes all ports that we use.
    private static bool IsAllEphemeral => Ephemeral.First <= First && Ephemeral.Last >= Last;

    // A name in the abstract namespace disappears with the process, however that ends.
    private static bool TryMark(int port)
    {
        var mark = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            mark.Bind(new UnixDomainSocketEndPoint($"\0netcd-test-port-{port}"));
            Marks.Add(port, mark);
            return true;
        }
        catch (SocketException)
        {
            mark.Dispose();
            return false;
        }
    }

    // The probe must not listen. A child process that starts just now has a copy of it for a moment, and a copy that
    // listens would keep the port's owner from binding.
    private static bool IsFree(int port)
    {
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static (int First, int Last) ReadEphemeral()
    {
        const string Path = "/proc/sys/net/ipv4/ip_local_port_range";
        var words = File.ReadAllText(Path).Split([' ', '\t', '\n'], StringSplitOptions.RemoveEmptyEntries);
        return (int.Parse(words[0], CultureInfo.InvariantCulture), int.Parse(words[1], CultureInfo.InvariantCulture));
    }
}

using System.Net.Sockets;
using System.Text;

namespace Netcd.Daemon.Process;

/// <summary>Notifies the init system that the member is ready; see sd_notify(3).</summary>
internal static class SystemdNotifier
{
    /// <summary>
    /// Sends <c>READY=1</c> to the socket in <c>NOTIFY_SOCKET</c>. Does nothing if the variable is not set.
    /// </summary>
    /// <returns>The error, or null if the message was sent or was not needed.</returns>
    public static string? NotifyReady(string? socketName)
    {
        if (string.IsNullOrEmpty(socketName))
        {
            return null;
        }

        try
        {
            // A leading @ means a socket in the abstract namespace. In .NET, its name starts with a NUL character.
            var path = socketName[0] == '@' ? "\0" + socketName[1..] : socketName;
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.Connect(new UnixDomainSocketEndPoint(path));
            socket.Send(Encoding.ASCII.GetBytes("READY=1"));
            return null;
        }
        catch (SocketException problem)
        {
            return problem.Message;
        }
    }
}

using System.Net;
using System.Net.Sockets;

namespace Netcd.Testing;

/// <summary>
/// A free TCP port on loopback. Members need their ports before they listen, and again after a restart. So this class
/// holds the UDP port with the same number, which keeps the test clusters of all processes off the TCP port.
/// </summary>
internal sealed class ReservedPort : IDisposable
{
    private const int First = 10_000;

    // From here on, Linux assigns ports to outgoing connections. Windows and macOS begin later.
    private const int End = 32_768;
    private const int AttemptsMax = 1000;

    private readonly Socket _claim;

    private ReservedPort(Socket claim)
    {
        _claim = claim;
        Url = $"http://{claim.LocalEndPoint}";
    }

    public string Url { get; }

    public static ReservedPort Take()
    {
        for (var attempt = 1; ; attempt++)
        {
            var address = new IPEndPoint(IPAddress.Loopback, Random.Shared.Next(First, End));
            using var trial = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            var claim = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            try
            {
                claim.Bind(address);
                trial.Bind(address);
                return new ReservedPort(claim);
            }
            catch (SocketException problem)
            {
                claim.Dispose();

                // Windows denies access to the ranges that it has reserved for virtual machines.
                if (problem.SocketErrorCode is not (SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
                    || attempt == AttemptsMax)
                {
                    throw new InvalidOperationException($"Cannot get a port on loopback: {problem.Message}", problem);
                }
            }
        }
    }

    public void Dispose() => _claim.Dispose();
}

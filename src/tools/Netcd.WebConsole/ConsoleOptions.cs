using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.WebConsole;

/// <summary>The settings of a <see cref="ConsoleServer"/>.</summary>
/// <param name="Address">Where to listen. Port 0 takes a free one.</param>
public sealed record ConsoleOptions(IPEndPoint Address)
{
    /// <summary>The server's certificate with its key, then the rest of its chain; empty for plain HTTP.</summary>
    public X509Certificate2Collection Certificates { get; init; } = [];

    /// <summary>Receives mistakes of the program itself. Any thread may call it.</summary>
    public Action<string> Log { get; init; } = static _ => { };
}

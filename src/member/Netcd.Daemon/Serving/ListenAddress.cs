using System.Net;
using System.Net.Sockets;
using Netcd.Disk;
using Netcd.Grpc.Server;

namespace Netcd.Daemon.Serving;

/// <summary>
/// An address to listen on, with its URLs. An <c>http</c> and an <c>https</c> URL may have the same port, which then
/// serves both.
/// </summary>
internal sealed record ListenAddress(EndPoint EndPoint, IReadOnlyList<EtcdUrl> Urls)
{
    public bool HasTls => Urls.Any(static url => url.IsTls);

    public bool HasPlaintext => Urls.Any(static url => !url.IsTls);

    /// <summary>Returns the addresses in a flag's URLs, without duplicates.</summary>
    /// <exception cref="StartException">A port is too high, or the path of a Unix socket too long.</exception>
    public static IReadOnlyList<ListenAddress> Of(IEnumerable<EtcdUrl> urls) =>
    [
        .. urls.GroupBy(static url => Of(url).ToString(), StringComparer.Ordinal)
            .Select(static same => new ListenAddress(Of(same.First()), [.. same])),
    ];

    /// <summary>
    /// Rejects addresses that are not available before the data is opened. etcd also opens its listeners first: if the
    /// same command is started twice, the second one must not wait for the data of the first.
    /// </summary>
    /// <param name="reusesPort">Whether the member shares its ports with others that allow it.</param>
    /// <param name="addresses">Those of all flags.</param>
    /// <param name="tryListen">Returns true if it has opened an address for good, which checks it too.</param>
    /// <exception cref="StartException">An address is in use, or does not belong to this machine.</exception>
    public static void CheckFree(bool reusesPort, ListenAddress[] addresses, Func<ListenAddress, bool> tryListen)
    {
        // All are held at once, so that addresses which overlap are refused too.
        List<IDisposable> held = [];
        var suffix = $".{Guid.NewGuid():N}";
        try
        {
            foreach (var address in addresses)
            {
                if (address.Urls[0].IsUnix)
                {
                    held.Add(ReserveFile(address.Urls[0], suffix));
                }
                else if (!tryListen(address))
                {
                    held.Add(address.Reserve(reusesPort));
                }
            }
        }
        finally
        {
            held.ForEach(static one => one.Dispose());
        }
    }

    /// <summary>Starts a host that listens on the addresses.</summary>
    /// <exception cref="StartException">An address is in use, or does not belong to this machine.</exception>
    public static async Task<GrpcHost> StartHostAsync(IReadOnlyList<ListenAddress> addresses, GrpcHostOptions options)
    {
        var host = new GrpcHost(options);
        try
        {
            await host.StartAsync();
            return host;
        }
        catch (Exception problem)
        {
            await host.DisposeAsync();
            if (problem is ListenException taken)
            {
                throw addresses.First(address => address.EndPoint.Equals(taken.EndPoint)).Refusal(taken);
            }

            throw;
        }
    }

    /// <inheritdoc cref="GrpcHost.Listen"/>
    /// <exception cref="StartException">The address is in use, or does not belong to this machine.</exception>
    public Socket Listen(bool reusesAddress)
    {
        try
        {
            return GrpcHost.Listen(EndPoint, reusesAddress);
        }
        catch (ListenException problem)
        {
            throw Refusal(problem);
        }
    }

    /// <summary>Removes the socket file of an earlier run.</summary>
    /// <exception cref="StartException">The file cannot be removed.</exception>
    public void RemoveSocketFile()
    {
        if (!Urls[0].IsUnix)
        {
            return;
        }

        CheckSocketFile(Urls[0]);
        try
        {
            File.Delete(Urls[0].Address);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw Refusal(Urls[0], "permission denied", problem);
        }
    }

    private StartException Refusal(ListenException problem) => Refusal(Urls[0], problem.Reason, problem);

    private IDisposable Reserve(bool reusesPort)
    {
        try
        {
            return GrpcHost.Reserve(EndPoint, reusesPort);
        }
        catch (ListenException problem)
        {
            throw Refusal(problem);
        }
    }

    // A running member may still use the socket, so a file beside it stands in for it.
    private static FileStream ReserveFile(EtcdUrl url, string suffix)
    {
        CheckSocketFile(url);
        var beside = url.Address + suffix;
        try
        {
            CheckRemovable(url.Address);
            return new FileStream(
                beside, FileMode.CreateNew, FileAccess.Write, FileShare.None, 0, FileOptions.DeleteOnClose);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw Refusal(url, File.Exists(beside) ? "address already in use" : "permission denied", problem);
        }
    }

    // In a directory such as /tmp, only its owner may remove a file. Linux's rmdir checks that before it finds that the
    // file is no directory.
    private static void CheckRemovable(string path)
    {
        try
        {
            Directory.Delete(path);
        }
        catch (DirectoryNotFoundException)
        {
            // There is no file, or it may be removed.
        }
    }

    // Like Go's net package, report the address as it was given, but the resolved address instead of a host name.
    private static StartException Refusal(EtcdUrl url, string reason, Exception? problem) => new(
        url.IsUnix ? $"listen unix {url.Address}: bind: {reason}"
        : url.Host == "localhost" ? $"listen tcp {IPAddress.Loopback}:{url.Port}: bind: {reason}"
        : $"listen tcp {url.Address}: bind: {reason}",
        problem);

    private static EndPoint Of(EtcdUrl url)
    {
        if (url.Port > IPEndPoint.MaxPort)
        {
            throw new StartException($"listen tcp: address {GoUrl.Split(url.Text).Port}: invalid port");
        }

        if (!url.IsUnix)
        {
            var address = url.Host switch
            {
                "" => IPAddress.IPv6Any,
                "localhost" => IPAddress.Loopback,
                var host => IPAddress.Parse(host),
            };
            return new IPEndPoint(WildcardAddress.Widen(address), url.Port);
        }

        try
        {
            return new UnixDomainSocketEndPoint(url.Address);
        }
        catch (ArgumentException problem)
        {
            throw Refusal(url, "invalid argument: the path of a socket must have 1 to 107 bytes", problem);
        }
    }

    // A file that is not a socket does not belong to the member, and is not removed.
    private static void CheckSocketFile(EtcdUrl url)
    {
        if (Directory.Exists(url.Address) || (File.Exists(url.Address) && !SpecialFile.IsSocket(url.Address)))
        {
            throw Refusal(url, "address already in use: there is a file that is not a socket", problem: null);
        }

        if (Path.GetDirectoryName(url.Address) is { Length: > 0 } parent && !Directory.Exists(parent))
        {
            throw Refusal(url, "no such file or directory", problem: null);
        }
    }
}

using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Netcd.TestKit;

/// <summary>
/// What a test needs from the machine. Each method throws <see cref="MissingNeedException"/> if the need is not met.
/// </summary>
public static class Needs
{
    // Root in a container often may not do this.
    private const string TryPrivileges = """
        unshare --net --mount --pid --fork --mount-proc sh -ec '
          mount -t tmpfs tmpfs /mnt
          mkdir /mnt/changes /mnt/work /mnt/root
          mount -t overlay -o lowerdir=/,upperdir=/mnt/changes,workdir=/mnt/work overlay /mnt/root'
        """;

    // Only these programs may be missing. Any other name that is not found is a mistake in the test.
    private static readonly string[] Optional =
    [
        "age", "age-keygen", "curl", "fish", "h2load", "ip", "kill", "nghttp", "node", "openssl", "readelf", "skopeo",
        "strace", "umoci", "zsh",
    ];

    private static readonly string[] Privileged = ["chown", "ip", "nsenter", "setpriv", "unshare"];

    private static readonly Lazy<bool> HasPrivileges =
        new(static () => Environment.IsPrivilegedProcess && Succeeds(TryPrivileges));

    /// <summary>Needs root, with the right and the tools to make namespaces, networks and mounts.</summary>
    public static void Root()
    {
        That(HasPrivileges.Value, "needs root that may make namespaces");
        Programs("ip");
    }

    /// <summary>Needs a network in which links and subnets cannot collide with those of the machine.</summary>
    public static void OwnNetwork()
    {
        Root();
        That(
            Environment.GetEnvironmentVariable("NETCD_OWN_NETWORK") == new FileInfo("/proc/self/ns/net").LinkTarget,
            "needs a network of its own: use tools/run-tests or tools/checks/own-network");
    }

    /// <summary>Needs programs in PATH.</summary>
    public static void Programs(params string[] names)
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':');
        foreach (var name in names)
        {
            That(folders.Any(folder => File.Exists(Path.Combine(folder, name))), $"{name} is missing");
        }
    }

    /// <summary>Needs the address ::1, which many containers lack.</summary>
    public static void IPv6()
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetworkV6, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(new IPEndPoint(IPAddress.IPv6Loopback, 0));
        }
        catch (SocketException)
        {
            throw new MissingNeedException("needs IPv6 on loopback");
        }
    }

    /// <summary>Needs a module of the system's Python.</summary>
    public static void PythonModule(string name) => That(
        Succeeds($"/usr/bin/python3 -c 'import importlib.util as u; exit(not u.find_spec(\"{name}\"))'"),
        $"python3-{name} is missing");

    /// <summary>Needs a file or folder that a script fetches, and returns its path.</summary>
    public static string Download(string path, string script)
    {
        That(Path.Exists(path), $"needs the downloads of {script}");
        return path;
    }

    /// <summary>Needs what it takes to start a program. For code that starts any program for a test.</summary>
    public static void ToStart(string program)
    {
        if (Privileged.Contains(program))
        {
            Root();
        }

        if (Optional.Contains(program))
        {
            Programs(program);
        }
    }

    /// <summary>Needs a condition that depends only on the machine, never on what the product does.</summary>
    public static void That(bool isMet, string reason)
    {
        if (!isMet)
        {
            throw new MissingNeedException(reason);
        }
    }

    private static bool Succeeds(string script)
    {
        using var shell = Process.Start("timeout", ["60", "sh", "-c", $"exec 2> /dev/null\n{script}"]);
        shell.WaitForExit();
        return shell.ExitCode == 0;
    }
}

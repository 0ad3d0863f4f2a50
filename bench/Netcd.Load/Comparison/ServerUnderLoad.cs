using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Netcd.Load.Comparison;

/// <summary>One server process to measure. With TLS, it has the flags of kubeadm's static pod.</summary>
internal sealed class ServerUnderLoad : IDisposable
{
    private static readonly TimeSpan ReadyLimit = TimeSpan.FromSeconds(120);

    // Ports that have been given out, although nothing may listen on them yet. Each is marked by a socket name, which
    // other programs of this repository check too.
    private static readonly Dictionary<int, Socket> Taken = [];

    // Killed when this process exits, also after SIGTERM.
    private static readonly List<ServerUnderLoad> Running = [];
    private static bool _isExiting;

    static ServerUnderLoad() => AppDomain.CurrentDomain.ProcessExit += (_, _) => DisposeAll();

    private readonly Process _process;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string _lastLine = "";
    private bool _disposed;

    private ServerUnderLoad(string program, string[] arguments, string endpoint)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false, RedirectStandardError = true, RedirectStandardOutput = true,
        };
        Endpoint = endpoint;
        _process = new Process { StartInfo = start, EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, line) => OnLine(line.Data);
        _process.ErrorDataReceived += (_, line) => OnLine(line.Data);
        _process.Exited += (_, _) =>
            _ready.TrySetException(new LoadException($"{start.FileName} ended: {_lastLine}"));
        lock (Running)
        {
            LoadException.ThrowUnless(!_isExiting, "stopped");
            _process.Start();
            _process.BeginOutputReadLine();
            _process.BeginErrorReadLine();
            Running.Add(this);
        }
    }

    public string Endpoint { get; }

    /// <summary>Time from the start of the process to its ready line.</summary>
    public TimeSpan StartTime { get; private set; }

    public bool IsRunning => !_disposed && !_process.HasExited;

    public ServerUsage Usage => ServerUsage.Read(_process.Id);

    /// <summary>Whether the old file of a defragmentation still takes space on the disk.</summary>
    public bool HoldsReplacedFile => Directory.GetFiles($"/proc/{_process.Id}/fd").Any(
        static path => new FileInfo(path).LinkTarget?.EndsWith("/db (deleted)", StringComparison.Ordinal) == true);

    /// <summary>Starts a member without waiting. The command ends with the program.</summary>
    public static ServerUnderLoad Launch(
        string[] command, string name, string dataDirectory, (string Listened, string Shown) peer, string cluster,
        BenchCertificates? tls, string[] flags)
    {
        var client = NewUrl(tls);
        string[] arguments =
        [
            .. command[1..], $"--name={name}", $"--data-dir={dataDirectory}", $"--listen-client-urls={client}",
            $"--advertise-client-urls={client}", $"--listen-peer-urls={peer.Listened}",
            $"--initial-advertise-peer-urls={peer.Shown}",
            $"--initial-cluster={cluster}", "--snapshot-count=10000", "--quota-backend-bytes=8589934592",
            .. tls?.ServerFlags ?? [], .. flags,
        ];
        return new ServerUnderLoad(command[0], arguments, client);
    }

    /// <summary>Starts a gRPC proxy in front of a member, without waiting. It has no ready line.</summary>
    public static ServerUnderLoad LaunchProxy(string program, string dataDirectory, Uri member)
    {
        var client = new Uri(NewUrl(null));
        string[] arguments =
        [
            "grpc-proxy", "start", $"--endpoints={member.Authority}", $"--listen-addr={client.Authority}",
            $"--advertise-client-url={client.Authority}", $"--data-dir={dataDirectory}",
        ];
        return new ServerUnderLoad(program, arguments, client.OriginalString);
    }

    /// <summary>Starts a <see cref="Capacity.BareStore"/> without waiting.</summary>
    public static ServerUnderLoad LaunchBare(string file, BenchCertificates tls)
    {
        var client = NewUrl(tls);
        string[] arguments =
        [
            typeof(ServerUnderLoad).Assembly.Location, "bare-store", $"--endpoint={client}", $"--sync-file={file}",
            .. tls.BareServerOptions,
        ];
        return new ServerUnderLoad("dotnet", arguments, client);
    }

    /// <summary>Ends all servers, and then deletes the folder that has their data.</summary>
    /// <param name="directory">The folder.</param>
    /// <param name="isExiting">Whether the process is ending, so that other threads must start no more servers.</param>
    public static void DeleteAfterAll(string directory, bool isExiting = false)
    {
        lock (Running)
        {
            DisposeAll();
            _isExiting |= isExiting;
            if (Directory.Exists(directory))
            {
                Directory.Delete(directory, recursive: true);
            }
        }
    }

    /// <summary>Returns a loopback URL with a free port.</summary>
    public static string NewUrl(BenchCertificates? tls) =>
        $"{(tls is null ? "http" : "https")}://127.0.0.1:{FreePort()}";

    public Task WaitReadyAsync() => _ready.Task.WaitAsync(ReadyLimit);

    public void Dispose()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        if (!_process.HasExited)
        {
            _process.Kill();
            _process.WaitForExit();
        }

        _process.Dispose();
    }

    private static void DisposeAll()
    {
        lock (Running)
        {
            Running.ForEach(server => server.Dispose());
        }
    }

    private void OnLine(string? line)
    {
        _lastLine = line ?? _lastLine;
        if (line?.Contains("serving client traffic", StringComparison.Ordinal) == true)
        {
            StartTime = _clock.Elapsed;
            _ready.TrySetResult();
        }
    }

    // Use ports below the ephemeral range, because a client could connect to itself within it.
    private static int FreePort()
    {
        for (var port = Random.Shared.Next(15_000, 31_000); ; port++)
        {
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
                if (!Taken.ContainsKey(port))
                {
                    var mark = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                    mark.Bind(new UnixDomainSocketEndPoint($"\0netcd-test-port-{port}"));
                    Taken.Add(port, mark);
                    return port;
                }
            }
            catch (SocketException)
            {
                // The port is taken: try the next one.
            }
        }
    }
}

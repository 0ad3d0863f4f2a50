using System.Diagnostics;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Nodes;

/// <summary>
/// A machine made of namespaces, on which members have their usual ports and paths. What is written to <c>/etc</c>,
/// <c>/var</c> and systemd's units stays on it. Disposing ends all its processes.
/// </summary>
internal sealed class NodeHost : IAsyncDisposable
{
    private const string Enter = """
        ip link set lo up
        mount -t tmpfs tmpfs "$1"
        for folder in /etc /var /usr/lib; do
          mkdir -p "$1/changes$folder" "$1/work$folder"
          mount -t overlay -o "lowerdir=$folder,upperdir=$1/changes$folder,workdir=$1/work$folder" overlay $folder
        done
        rm -rf /etc/kubernetes /etc/etcd* /etc/default/etcd /etc/rancher /var/lib/rancher /var/lib/etcd
        rm -rf /etc/systemd/system/etcd.service* /usr/lib/systemd/system/etcd.service*
        mkdir -p /etc/systemd/system /usr/lib/systemd/system
        echo ready
        # A shell as the first process collects the members that have ended.
        cat; exit
        """;

    private readonly TemporaryDirectory _directory;
    private readonly Process _holder;

    private NodeHost(TemporaryDirectory directory, Process holder) => (_directory, _holder) = (directory, holder);

    /// <summary>The working directory of scripts. The test sees the same files in it.</summary>
    public string Folder => _directory.Path;

    /// <summary>The id of a process in this machine's network.</summary>
    public int ProcessId => _holder.Id;

    public static async Task<NodeHost> CreateAsync()
    {
        Needs.Root();
        var directory = new TemporaryDirectory();
        File.SetUnixFileMode(directory.Path, (UnixFileMode)0b111_101_101);
        var start = new ProcessStartInfo(
            "unshare",
            [
                "--net", "--mount", "--propagation=private", "--pid", "--fork", "--mount-proc", "--kill-child",
                "bash", "-ec", Enter, "sh", Directory.CreateDirectory(directory.File("layers")).FullName,
            ])
        {
            RedirectStandardInput = true, RedirectStandardOutput = true,
        };
        var host = new NodeHost(directory, Process.Start(start)!);
        if (await host._holder.StandardOutput.ReadLineAsync() != "ready")
        {
            await host.DisposeAsync();
            Assert.Fail("the namespaces were not made");
        }

        Directory.CreateDirectory(directory.File("bin"));
        foreach (var program in new[] { Programs.Netcd, Programs.NetcdCtl, Programs.NetcdUtl })
        {
            File.CreateSymbolicLink(directory.File($"bin/{Path.GetFileName(program)}"), program);
        }

        return host;
    }

    public static async Task<NodeHost> CreateAsync(Func<NodeHost, Task> prepare)
    {
        var host = await CreateAsync();
        try
        {
            await prepare(host);
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs a script with netcd's programs in PATH, until a command fails.</summary>
    public Task<ProcessResult> RunAsync(string script) => ProcessRunner.RunAsync(
        "nsenter",
        [
            $"--target={_holder.Id}", "--net", "--mount", $"--pid=/proc/{_holder.Id}/ns/pid_for_children",
            "bash", "-ec", $"cd \"$1\"; PATH=$1/bin:$PATH; export HOME=$1; shift\n{script}", "sh", Folder,
        ]);

    public async Task<string> OkAsync(string script) => (await RunAsync(script)).Success;

    public Task WriteAsync(string path, string text) =>
        OkAsync($"mkdir -p \"$(dirname {path})\"; cat > {path} <<'END OF FILE'\n{text}\nEND OF FILE");

    /// <summary>Waits until a script succeeds.</summary>
    public Task UntilAsync(string script) =>
        Kubernetes.ControlPlane.UntilAsync($"{script} fails", async () => (await RunAsync(script)).ExitCode == 0);

    public async ValueTask DisposeAsync()
    {
        // The first process ends with its input, and the kernel then ends the others.
        _holder.StandardInput.Close();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await _holder.WaitForExitAsync(limit.Token);
        _holder.Dispose();
        _directory.Dispose();
    }
}

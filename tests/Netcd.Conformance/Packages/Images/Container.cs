using System.Runtime.InteropServices;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Kubernetes;
using Netcd.TestKit;

namespace Netcd.Conformance.Packages.Images;

/// <summary>
/// Runs commands from an unpacked image: as process 1, in a read-only root, with the image's environment and working
/// directory. qemu runs an arm64 image on an x86-64 machine.
/// </summary>
internal sealed class Container : IDisposable
{
    // The folder "points" adds the mount points to the image.
    private const string Enter = """
        set -e
        cd "$1"
        mount -t overlay -o "ro,lowerdir=points:$2" overlay root
        shift 2
        mount -t proc proc root/proc
        while [ "$1" != -- ]; do
          mount -o "bind,$3" "$1" "root$2"
          shift 3
        done
        shift
        exec env -i "$@"
        """;

    private const string Qemu = "qemu-aarch64-static";

    private readonly TemporaryDirectory _directory = new();
    private readonly List<string> _mounts = [];
    private readonly string _root;
    private readonly string _workingDirectory;
    private readonly bool _isEmulated;

    public Container(BuiltImages images, string tag)
    {
        var image = images.ConfigurationOf(tag);
        _root = images.RootOf(tag);
        _workingDirectory = $"{image["config"]!["WorkingDir"]}";
        UserId = $"{image["config"]!["User"]}";
        Variables = [.. image["config"]!["Env"]!.AsArray().GetValues<string>()];
        Directory.CreateDirectory(_directory.File("root"));
        Mount("/dev/null", "/dev/null");
        Mount("/dev/urandom", "/dev/urandom");
        _isEmulated = $"{image["architecture"]}" == "arm64" && RuntimeInformation.OSArchitecture != Architecture.Arm64;
        if (_isEmulated)
        {
            var qemu = Environment.GetEnvironmentVariable("PATH")!.Split(':').Select(folder => Path.Combine(folder, Qemu))
                .FirstOrDefault(File.Exists);
            Assert.True(qemu is not null, $"{Qemu} is missing: run apt-get install qemu-user-static");
            Mount(qemu, $"/{Qemu}");
        }
    }

    /// <summary>The id of the user and of the group.</summary>
    public string UserId { get; set; }

    /// <summary>The environment, each variable as NAME=VALUE.</summary>
    public List<string> Variables { get; }

    public void Mount(string source, string target, bool isWritable = false)
    {
        var point = _directory.File("points") + target;
        Directory.CreateDirectory(Directory.Exists(source) ? point : Path.GetDirectoryName(point)!);
        if (!Directory.Exists(source))
        {
            File.WriteAllText(point, "");
        }

        _mounts.AddRange([source, target, isWritable ? "rw" : "ro"]);
    }

    /// <summary>Runs a command without a network.</summary>
    public Task<ProcessResult> RunAsync(params string[] command) =>
        ProcessRunner.RunAsync("unshare", ["--net", .. Arguments(command)]);

    public Task<ProcessResult> RunAsync(ControlPlaneHost host, params string[] command) =>
        ProcessRunner.RunAsync(host.Runner[0], [.. host.Runner.Skip(1), "unshare", .. Arguments(command)]);

    /// <summary>Starts a command, which <see cref="StopAsync"/> must end.</summary>
    public Component Start(ControlPlaneHost host, string logFile, string[] command) =>
        Component.Start(host, logFile, "unshare", Arguments(command));

    /// <summary>Sends a signal to process 1 of a started command, and waits until it has exited.</summary>
    public static async Task StopAsync(Component started, string signal)
    {
        var isSent = false;
        await ControlPlane.UntilAsync($"SIG{signal} has not ended the container", async () =>
        {
            var send = $"kill -{signal} $(cat /proc/{started.ProcessId}/task/*/children)";
            isSent = isSent || started.HasExited || (await ProcessRunner.RunAsync("sh", ["-c", send])).ExitCode == 0;
            return started.HasExited;
        });
        await started.DisposeAsync();
    }

    public void Dispose() => _directory.Dispose();

    private string[] Arguments(string[] command) =>
    [
        "--mount", "--pid", "--fork", "sh", "-c", Enter, "sh", _directory.Path, _root, .. _mounts, "--", .. Variables,
        "setpriv", "--no-new-privs", "unshare", "--root=root", $"--wd={_workingDirectory}", $"--setuid={UserId}",
        $"--setgid={UserId}", .. _isEmulated ? [$"/{Qemu}", $"/usr/local/bin/{command[0]}", .. command[1..]] : command,
    ];
}

using System.Diagnostics;
using System.Text.RegularExpressions;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Docs;

/// <summary>
/// A shell that runs the commands of a page. Its processes end with it.
/// </summary>
internal sealed partial class ShellSession : IAsyncDisposable
{
    // Marks the end of each output. No command prints it.
    private const string Mark = "6c1f3f0e-end-of-command";

    // Writes to the checkout go to an in-memory file system, which disappears with the last process.
    private const string Enter = """
        set -e
        exec 2>&1
        ip link set lo up
        exec 3< "$1" 4< "$2" # These folders may be below /mnt.
        [ ! -d "$3" ] || { exec 5< "$3"; has_peers=yes; }
        mount -t tmpfs tmpfs /mnt
        mkdir -p /mnt/changes /mnt/work /mnt/tmp/netcd
        chmod 1777 /mnt/tmp
        mount -t overlay -o "lowerdir=/proc/self/fd/3,upperdir=/mnt/changes,workdir=/mnt/work" overlay /mnt/tmp/netcd
        mkdir -p /mnt/tmp/netcd/artifacts/bin
        mount --no-canonicalize --bind /proc/self/fd/4 /mnt/tmp/netcd/artifacts/bin
        mkdir /mnt/peers
        [ -z "$has_peers" ] || mount --no-canonicalize --bind /proc/self/fd/5 /mnt/peers
        exec 3<&- 4<&- 5<&-
        mount --rbind /mnt/tmp /tmp
        cd /tmp/netcd
        unset TMPDIR
        export HOME=/tmp NETCD_PEERS=/mnt/peers NETCD_BIN="$PWD/artifacts/bin" PATH="$PWD/artifacts/bin:$PATH"
        exec bash --noprofile --norc
        """;

    private readonly Process _process;
    private readonly string? _folder;

    private ShellSession(Process process, string? folder = null) => (_process, _folder) = (process, folder);

    // In a folder, a command may build the programs.
    private TimeSpan CommandLimit => TimeSpan.FromMinutes(_folder is null ? 2 : 10);

    /// <summary>Starts a plain shell in a folder of the test. It shares the machine's network and files.</summary>
    public static ShellSession StartIn(string folder, Dictionary<string, string> environment) => new(
        Process.Start(new ProcessStartInfo(
            "env", [.. environment.Select(one => $"{one.Key}={one.Value}"), "sh", "-c", "exec bash --noprofile --norc 2>&1"])
        {
            WorkingDirectory = folder, RedirectStandardInput = true, RedirectStandardOutput = true,
        })!,
        folder);

    /// <summary>
    /// Starts a shell in a checkout, with the programs in its PATH. It has its own network, its own /tmp and its own copy
    /// of the checkout, so that pages can use etcd's usual ports and plain paths. Needs root.
    /// </summary>
    public static ShellSession Start()
    {
        Needs.Root();
        Needs.Programs("curl", "openssl", "pgrep");
        var start = new ProcessStartInfo("unshare")
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,

            // unshare complains when its child is killed.
            RedirectStandardError = true,
        };
        foreach (var argument in new[]
        {
            "--net", "--mount", "--propagation", "private", "--pid", "--fork", "--kill-child", "--mount-proc",
            "bash", "-c", Enter, "bash", Fixtures.RepositoryRoot, Path.GetDirectoryName(Programs.Netcd)!, Programs.Peers,
        })
        {
            start.ArgumentList.Add(argument);
        }

        return new ShellSession(Process.Start(start)!);
    }

    /// <summary>
    /// Runs a command to its end, or starts it in the background. Returns what it prints. A command that fails must
    /// print something.
    /// </summary>
    public async Task<IReadOnlyList<string>> RunAsync(ShellCommand command)
    {
        // Otherwise a server's log would be mixed with the output of later commands.
        var log = _folder is null ? "/tmp/.background.log" : "background.log";
        var text = command.IsInBackground ? $"{{ {command.Text}\n}} >> {log} 2>&1" : command.Text;
        await _process.StandardInput.WriteLineAsync(
            $"eval '{text.Replace("'", @"'\''", StringComparison.Ordinal)}' < /dev/null; printf '\\n{Mark} %d\\n' $?");
        await _process.StandardInput.FlushAsync();

        var lines = new List<string>();
        using var limit = new CancellationTokenSource(CommandLimit);
        while (true)
        {
            var line = await ReadLineAsync(lines, limit.Token);
            if (line.StartsWith(Mark, StringComparison.Ordinal))
            {
                var status = line[(Mark.Length + 1)..];
                return status != "0" && lines.All(string.IsNullOrEmpty) ? [$"(status {status}, no output)"] : lines;
            }

            // The shell's own message that a background program has exited.
            if (!JobNote().IsMatch(line))
            {
                lines.Add(line);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_folder is not null)
        {
            _process.Kill(entireProcessTree: true);
        }
        else if (!_process.HasExited)
        {
            // The shell is process 1 of its namespace, so the kernel kills all other processes there with it.
            var children = await File.ReadAllTextAsync($"/proc/{_process.Id}/task/{_process.Id}/children");
            foreach (var child in children.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                TestLogs.AddFiles($"/proc/{child}/root/tmp", depth: 1);
                using var shell = Process.GetProcessById(int.Parse(child));
                shell.Kill();
            }
        }

        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private async Task<string> ReadLineAsync(List<string> before, CancellationToken limit)
    {
        try
        {
            return await _process.StandardOutput.ReadLineAsync(limit)
                ?? throw new InvalidOperationException($"the shell has ended\n{string.Join('\n', before)}");
        }
        catch (OperationCanceledException problem)
        {
            throw new TimeoutException($"the command has not ended\n{string.Join('\n', before)}", problem);
        }
    }

    [GeneratedRegex(@"^bash: line \d+: +\d+ (Killed|Terminated|Hangup|Quit) ")]
    private static partial Regex JobNote();
}

using System.Net.Sockets;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Commands.Files;
using Netcd.Commands.Keys;
using Netcd.Commands.Objects;
using Netcd.Inspect.Reading;
using Netcd.WebConsole;
using Netcd.WebConsole.Sources;

namespace Netcd.Commands.Serving;

/// <summary><c>console</c>: serves the pages for a browser until a signal arrives.</summary>
public static class ConsoleCommand
{
    private const string PrefixFlag = "k8s-prefix";

    private const string Common = """
        It prints an address to open in a browser. The address contains a secret token: whoever has it sees what you
        may see. The values of secrets stay hidden until you ask for them. Ctrl-C stops the console.
        """;

    /// <param name="subject">The first lines of the description.</param>
    /// <param name="run">Calls <see cref="RunAsync"/>, or another program that does.</param>
    public static Command Create(string subject, Func<Invocation, Task> run)
    {
        var command = new Command("console", "Shows the store in a browser")
        {
            IsAddition = true,
            Description = $"{subject}\n{Common}",
            Arguments = ArgumentRule.None,
            Run = run,
        };
        ListenFlags.AddTo(command.Flags);
        command.Flags.String(PrefixFlag, "", "the API server's --etcd-prefix (empty: find it, usually /registry)");
        KindsFlag.AddTo(command.Flags);
        EncryptionFlag.AddTo(command.Flags);
        return StoreFlags.AddTo(AccessLogFlag.AddTo(command));
    }

    /// <summary>Reads the flags that say how to decode the objects of Kubernetes.</summary>
    public static ObjectSettings ReadObjectSettings(Invocation invocation) => new(
        KindsFlag.Read(invocation),
        EncryptionFlag.Read(invocation),
        invocation.Text(PrefixFlag) is { Length: > 0 } prefix ? prefix : null,
        Given([invocation.Flags[KindsFlag.Name], invocation.Flags[EncryptionFlag.Name]]));

    /// <summary>Reads <c>--access-log</c>; null without it.</summary>
    public static IAccessLogs? ReadAccessLogs(Invocation invocation) => AccessLogFlag.Names(invocation) is { } names
        ? new ConsoleAccessLogs(names, Given([invocation.Flags[AccessLogFlag.Name]]))
        : null;

    /// <summary>Opens the store that <c>--from</c> names.</summary>
    public static async Task<FileSource> OpenFilesAsync(Invocation invocation, ObjectSettings objects)
    {
        var logs = ReadAccessLogs(invocation);
        return new(
            await StoreFlags.OpenStoreAsync(invocation), Given(invocation.Command.PersistentFlags.Shown), objects)
        {
            WalDirectory = invocation.Text(StoreFlags.WalDirectory),
            AccessLogs = logs,
        };
    }

    private static List<string> Given(IEnumerable<Flag> flags) =>
    [
        .. flags.Where(static flag => flag.IsChanged).Select(static flag =>
            $"--{flag.Name}={(flag.Value is ListValue list ? string.Join(',', list.Values) : flag.Text)}"),
    ];

    /// <summary>Opens a source, and serves it.</summary>
    public static async Task RunAsync(Invocation invocation, Func<Invocation, Task<ConsoleSource>> open)
    {
        var (console, logging) = (invocation.Console, new Lock());
        var options = ListenFlags.Read(invocation) with
        {
            Log = text =>
            {
                lock (logging)
                {
                    console.WriteErrorLine($"Error: {text}");
                }
            },
        };
        if (!ConsoleServer.HasPages)
        {
            throw new ExitException(
                ExitCodes.Error, "this program was built without the console: install Node.js, and run ./publish");
        }

        try
        {
            await using var source = await open(invocation);
            using var signals = new SignalScope(invocation.Cancellation, endsAtSecond: true);
            await using var server = await StartAsync(source, options, invocation.Changed(ListenFlags.Listen));
            console.WriteLine(server.Url);
            console.WriteErrorLine("Open this address in a browser. Ctrl-C stops the console.");
            if (source is FileSource { IsMember: true } or ClusterSource { Backup.IsMember: true })
            {
                console.WriteErrorLine("Warning: the member cannot start while the console reads its files.");
            }

            await Task.Delay(Timeout.Infinite, signals.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (StoreReadException problem)
        {
            throw new ExitException(ExitCodes.Error, problem.Message);
        }
    }

    private static async Task<ConsoleServer> StartAsync(ConsoleSource source, ConsoleOptions options, bool isChosen)
    {
        try
        {
            return await ConsoleServer.StartAsync(source, options);
        }
        catch (IOException) when (!isChosen)
        {
            // Another console has the usual port.
            return await StartAsync(source, options with { Address = new(options.Address.Address, 0) }, isChosen: true);
        }
        catch (Exception problem) when (problem is IOException or SocketException)
        {
            throw new ExitException(
                ExitCodes.Error, $"cannot listen on {options.Address}: {problem.GetBaseException().Message}");
        }
    }
}

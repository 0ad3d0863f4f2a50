using Netcd.Base.GoSyntax;
using Netcd.CommandLine.Completion;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Help;

namespace Netcd.CommandLine;

/// <summary>
/// Runs a tree of commands as cobra does in etcd's tools, with the same help pages, error texts and exit codes.
/// </summary>
public sealed class CommandLineProgram
{
    private readonly Command _root;
    private readonly ProgramVersion _version;
    private readonly ProgramConsole _console;
    private readonly HelpStyle _style;

    public CommandLineProgram(
        Command root, ProgramVersion version, ProgramConsole console, HelpStyle style = HelpStyle.Etcd)
    {
        _root = root;
        _version = version;
        _console = console;
        _style = style;
        BuiltInCommands.AddTo(root, ShowHelp, ShowUsage);
    }

    /// <summary>Whether an error in the command line is printed a second time at the end.</summary>
    public bool RepeatsErrors { get; init; } = true;

    /// <summary>Creates the help for netcd's own commands. It is called only when help is shown.</summary>
    public Func<OwnHelp>? OwnHelp { get; init; }

    /// <summary>Runs the program that <paramref name="create"/> returns for the selected release of etcd.</summary>
    public static Task<int> RunToolAsync(
        IReadOnlyList<string> arguments, ProgramConsole console, Func<ToolsRelease, CommandLineProgram> create)
    {
        ToolsRelease release;
        try
        {
            release = ToolsRelease.Of(console);
        }
        catch (ExitException invalid)
        {
            console.WriteErrorLine($"Error: {invalid.Message}");
            return Task.FromResult(invalid.Code);
        }

        return create(release).RunAsync(arguments);
    }

    /// <summary>
    /// Runs the command and returns the exit code. It does not throw for errors in the command line or in the command.
    /// </summary>
    public async Task<int> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellation = default)
    {
        try
        {
            var code = await FindAndRunAsync(arguments, cancellation);
            _console.Flush();
            return code;
        }
        catch (ExitException exit)
        {
            return Leave(exit);
        }
        catch (BrokenPipeException)
        {
            return ExitCodes.BrokenPipe;
        }
    }

    private async Task<int> FindAndRunAsync(IReadOnlyList<string> arguments, CancellationToken cancellation)
    {
        CompletionRequest.AddTo(_root, arguments);
        var search = CommandSearch.Find(_root, arguments, out var unknown);
        if (search is null)
        {
            _console.WriteErrorLine($"Error: {unknown}");
            _console.WriteErrorLine($"Run '{_root.Path} --help' for usage.");
            _console.WriteError(RepeatsErrors ? $"Error: {unknown}\n" : "");
            return ExitCodes.Error;
        }

        var command = search.Command;
        command.AddHelpFlag();
        var flags = command.AllFlags();
        try
        {
            var invocation = Parse(arguments, search, flags, cancellation);
            if (command.Run is null || invocation.Bool("help"))
            {
                ShowHelp(command);
                return ExitCodes.Success;
            }

            CheckArguments(invocation);
            CheckRequired(flags);
            await command.Run(invocation);
            return ExitCodes.Success;
        }
        catch (Exception problem) when (problem is FlagException or UsageException)
        {
            // The error appears twice, as in etcd's tools: cobra prints it with the usage, and then the tool prints it
            // again.
            _console.WriteErrorLine($"Error: {problem.Message}");
            ShowUsage(command);
            _console.WriteErrorLine();
            if (RepeatsErrors)
            {
                _console.WriteError(
                    _style == HelpStyle.CobraWithSummary ? problem.Message : $"Error: {problem.Message}\n");
            }

            return command.UsageExitCode;
        }
    }

    private Invocation Parse(
        IReadOnlyList<string> line, CommandSearch search, FlagSet flags, CancellationToken cancellation)
    {
        var beforeDashes = -1;
        var arguments = search.Command.TakesRawArguments
            ? search.Arguments
            : FlagParser.Parse(search.Arguments, flags, out beforeDashes);
        return new Invocation
        {
            Command = search.Command,
            CalledAs = search.CalledAs,
            Arguments = arguments,
            Line = line,
            ArgumentsBeforeDashes = beforeDashes,
            Flags = flags,
            Console = _console,
            Cancellation = cancellation,
        };
    }

    private static void CheckArguments(Invocation invocation)
    {
        var arguments = invocation.Arguments;
        switch (invocation.Command.Arguments)
        {
            case ArgumentRule.None when arguments.Count > 0:
                var path = GoText.Quote(invocation.Command.Path);
                throw new UsageException($"unknown command {GoText.Quote(arguments[0])} for {path}");
            case ArgumentRule.AtLeastOne when arguments.Count == 0:
                throw new UsageException("requires at least 1 arg(s), only received 0");
            case ArgumentRule.ExactlyOne when arguments.Count != 1:
                throw new UsageException($"accepts 1 arg(s), received {arguments.Count}");
            default:
                return;
        }
    }

    private static void CheckRequired(FlagSet flags)
    {
        var missing = flags.Sorted.Where(flag => flag.IsRequired && !flag.IsChanged).ToList();
        if (missing.Count > 0)
        {
            var names = string.Join("\", \"", missing.Select(flag => flag.Name));
            throw new UsageException($"required flag(s) \"{names}\" not set");
        }
    }

    private void ShowHelp(Command command) => ShowPage(command, isAsked: true);

    private void ShowPage(Command command, bool isAsked)
    {
        if (_style == HelpStyle.CobraWithSummary && command.Summary.Length > 0)
        {
            _console.Write($"{command.Summary}\n\n");
        }

        var own = OwnHelp?.Invoke();
        _console.Write(
            _style == HelpStyle.Etcd ? EtcdPage.Of(command, _version, own, isAsked) : CobraPage.Of(command, own));
        _console.Flush();
    }

    // Shows the usage after an error. etcdctl prints its own page to standard output even then.
    private void ShowUsage(Command command)
    {
        if (_style == HelpStyle.Etcd)
        {
            ShowPage(command, isAsked: false);
            return;
        }

        _console.WriteError(CobraPage.Of(command));
    }

    private int Leave(ExitException exit)
    {
        try
        {
            _console.Flush();
        }
        catch (Exception problem) when (problem is BrokenPipeException or ExitException)
        {
            // The exit code that is being returned is more important.
        }

        if (exit.HasMessage)
        {
            _console.WriteErrorLine($"Error: {exit.Message}");
        }

        return exit.Code;
    }
}

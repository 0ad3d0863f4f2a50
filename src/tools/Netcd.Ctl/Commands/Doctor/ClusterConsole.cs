using Netcd.CommandLine;
using Netcd.Commands.Serving;
using Netcd.Ctl.Commands.Undelete;
using Netcd.Ctl.Session;
using Netcd.Native.Processes;
using Netcd.WebConsole.Sources;

namespace Netcd.Ctl.Commands.Doctor;

/// <summary><c>console</c>, for the cluster that the global flags name.</summary>
internal static class ClusterConsole
{
    public const string WriteFlag = "allow-write";

    private const string Subject = """
        Shows the cluster's health, keys, Kubernetes objects, history and space. It only reads, unless you give
        --allow-write. With --from, the time machine can also read a backup, and bring keys back from there.
        """;

    public static Command Create()
    {
        var command = ConsoleCommand.Create(Subject, RunAsync);
        command.Flags.Bool(WriteFlag, false, "Let the pages create, edit, delete, revert and bring back keys");
        AcceptFlag.AddTo(command.Flags);
        MetricsFlag.AddTo(command.Flags);
        return command;
    }

    private static Task RunAsync(Invocation invocation)
    {
        if (ProgramParts.HasConsole)
        {
            return ConsoleCommand.RunAsync(invocation, OpenAsync);
        }

        // It does not search PATH, because the program gets the cluster's credentials.
        var folder = Path.GetDirectoryName(Environment.ProcessPath) ?? "/";
        string[] places = [folder, Path.GetFullPath("../libexec/netcd", folder)];
        throw new ExitException(
            ExitCodes.Error,
            places.Select(static one => Path.Combine(one, ProgramParts.ConsoleProgram)).FirstOrDefault(File.Exists)
                is { } program
                ? $"cannot run {program}: {ProgramRestart.As(program)}"
                : $"the console needs the program {ProgramParts.ConsoleProgram} in {places[0]} or {places[1]}. "
                    + "netcd's packages have it, and ./publish makes it if Node.js is installed");
    }

    // It does not connect yet, because the console must also open when the cluster is down.
    private static async Task<ConsoleSource> OpenAsync(Invocation invocation)
    {
        RestoreRun.RequireSourceOfFlags(invocation);
        await using var session = await CommandSession.OpenAsync(invocation);
        var (options, objects) = (await session.CheckedOptionsAsync(), ConsoleCommand.ReadObjectSettings(invocation));
        return new ClusterSource(options, session.CommandTimeout, ConnectionFlags.Read(invocation), objects)
        {
            Accepted = AcceptFlag.Read(invocation),
            Metrics = MetricsFlag.Read(invocation),
            AllowsWrites = invocation.Bool(WriteFlag),
            AccessLogs = ConsoleCommand.ReadAccessLogs(invocation),
            Backup = RestoreRun.HasSource(invocation) ? await ConsoleCommand.OpenFilesAsync(invocation, objects) : null,
            Environment = invocation.Console.Environment.GetValueOrDefault,
        };
    }
}

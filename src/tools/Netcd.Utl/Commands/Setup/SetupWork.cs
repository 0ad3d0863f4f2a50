using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.CommandLine.Start;
using Netcd.Disk;
using Netcd.Setup;
using Netcd.Setup.Folders;
using Netcd.Setup.Plans;

namespace Netcd.Utl.Commands.Setup;

/// <summary>What <c>init</c> and the commands of <c>certs</c> share.</summary>
internal static class SetupWork
{
    public const string Dir = "dir";
    public const string Days = "days";

    private const int DaysMax = ClusterPlan.DaysMax;

    public static void AddValidity(Command command) => command.Flags.Int(
        Days, ClusterPlan.UsualDays,
        "How many days new certificates are valid, but no longer than their CA (10 years)");

    public static void AddOtherValidity(Command command) => command.Flags.Int(
        Days, 0, "How many days the certificates of this command are valid (default: as given to init)");

    /// <summary>Returns a command line of <c>certs</c> that works in any shell and directory.</summary>
    public static string Certs(ClusterFolder folder, string arguments) =>
        $"etcdutl certs {arguments} --{Dir}={ShellText.Quote(folder.Root)}";

    public static TimeSpan Validity(Invocation invocation) => invocation.Number(Days) is > 0 and <= DaysMax and var days
        ? TimeSpan.FromDays(days)
        : throw new ExitException(ExitCodes.BadArguments, $"--{Days} must be from 1 to {DaysMax}");

    /// <summary>Returns the absolute path in a flag.</summary>
    public static string Folder(Invocation invocation, string flag) => invocation.Text(flag) switch
    {
        "" => throw new ExitException(ExitCodes.BadArguments, $"--{flag} must name a folder"),

        // A shell leaves the tilde after "=" alone.
        ['~', '/', .. var rest] when invocation.Console.Environment.GetValueOrDefault("HOME") is ['/', ..] home =>
            Path.TrimEndingDirectorySeparator(Path.GetFullPath(Path.Join(home, rest))),
        var path => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)),
    };

    public static ClusterFolder Open(Invocation invocation)
    {
        var root = invocation.Changed(Dir) ? Folder(invocation, Dir)
            : invocation.Console.Environment.GetValueOrDefault(ClusterFolder.Variable) is { Length: > 0 } named
                ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(named))
                : Directory.GetCurrentDirectory();
        TimeSpan? validity = invocation.Changed(Days) ? Validity(invocation) : null;
        return new ClusterFolder(RealDisk.Instance, root, TimeProvider.System.GetUtcNow(), validity);
    }

    /// <summary>Runs the body of a command, and ends the program with an error if it is refused or fails.</summary>
    public static async Task RunAsync(Func<Task> body)
    {
        OpenSsl.Require();
        try
        {
            await body();
        }
        catch (Exception problem) when (problem is SetupException or IOException or UnauthorizedAccessException)
        {
            throw new ExitException(ExitCodes.Error, problem.Message);
        }
    }

    public static Task RunAsync(Action body) => RunAsync(() =>
    {
        body();
        return Task.CompletedTask;
    });

    /// <summary>Returns the command that reads the administrator's variables into a shell.</summary>
    public static string ReadSettings(string root) =>
        $". {ShellText.Quote(Path.Join(root, FolderNames.Admin, FolderNames.Environment))}";

    /// <summary>Says how changed files reach those who use them.</summary>
    public static void PrintCopies(
        ProgramConsole console,
        ClusterFolder folder,
        IReadOnlyList<MemberHost> members,
        IReadOnlyList<ClientFolder> clients,
        string restarts)
    {
        var commands = new StartCommands(folder.Plan, folder.Root);
        if (members.Count > 0)
        {
            console.Instruct(
                commands.IsInPlace
                    ? $"The members read their files here. {restarts}"
                    : $"Copy the members' folders to their machines. {restarts}",
                commands.IsInPlace ? [] : members.Select(commands.Copy));
        }

        if (clients.Any(static one => one != ClientFolder.Admin))
        {
            console.Instruct(
                "Give these clients their files again, and restart those that do not reload them:",
                clients.Except([ClientFolder.Admin]).Select(one => Path.Join(folder.Root, one.Path)));
        }
    }
}

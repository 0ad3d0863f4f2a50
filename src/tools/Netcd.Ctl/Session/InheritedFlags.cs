using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Commands.Nodes;

namespace Netcd.Ctl.Session;

/// <summary>
/// Sets a command's inherited flags from the environment, e.g. <c>--write-out</c> from <c>ETCDCTL_WRITE_OUT</c>. If a
/// flag and its variable are both set, the program ends with an error. If a variable matches no flag, a warning is
/// logged; source: pkg/flags/flag.go.
/// </summary>
internal static class InheritedFlags
{
    private const string Prefix = "ETCDCTL_";
    private const string Selector = "ETCDCTL_API";

    /// <param name="exempt">Variables that the command reads itself.</param>
    public static void Apply(Invocation invocation, params ReadOnlySpan<string> exempt)
    {
        var environment = invocation.Console.Environment;
        var used = new HashSet<string>(StringComparer.Ordinal) { Selector };
        var given = new HashSet<string>(StringComparer.Ordinal);
        foreach (var name in exempt)
        {
            used.Add(name);
        }

        foreach (var flag in invocation.Command.InheritedFlags().Sorted.Where(HasVariable))
        {
            var variable = Variable(flag.Name);
            if (flag.IsChanged)
            {
                given.Add(variable);
            }
            else if (environment.GetValueOrDefault(variable, "") is { Length: > 0 } value)
            {
                used.Add(variable);
                TrySet(flag, value);
            }
        }

        foreach (var (name, value) in environment)
        {
            if (used.Contains(name))
            {
                continue;
            }

            if (given.Contains(name))
            {
                Log(invocation, "fatal", "flags/flag.go:85", ConflictText, name);
                throw new ExitException(ExitCodes.Error);
            }

            if (name.StartsWith(Prefix, StringComparison.Ordinal))
            {
                Log(invocation, "warn", "flags/flag.go:93", "unrecognized environment variable", $"{name}={value}");
            }
        }
    }

    public static string Variable(string flag) => Prefix + flag.Replace('-', '_').ToUpperInvariant();

    /// <summary>Whether the flag's variable is set.</summary>
    public static bool IsInherited(Invocation invocation, string flag) =>
        invocation.Console.Environment.GetValueOrDefault(Variable(flag)) is { Length: > 0 };

    // With a variable for it, every printed command that has this flag would fail.
    private static bool HasVariable(Flag flag) => flag.Name != ExpectFlags.Cluster;

    private const string ConflictText = "conflicting environment variable is shadowed by corresponding command-line "
        + "flag (either unset environment variable or disable flag))";

    // If the flag rejects the value, it keeps its default and nothing is logged, as upstream.
    private static void TrySet(Flag flag, string value)
    {
        try
        {
            flag.Set(value);
        }
        catch (FlagException)
        {
            return;
        }
    }

    private static void Log(Invocation invocation, string level, string caller, string message, string variable) =>
        invocation.Console.WriteErrorLine(LogLine.Json(
            DateTimeOffset.Now, level, "", caller, message,
            fields => fields.Name("environment-variable").String(variable)));
}

using Netcd.Base.GoSyntax;
using Netcd.Daemon;
using Netcd.Daemon.Flags;
using Netcd.Daemon.Logging;

namespace Netcd.Testing;

/// <summary>Combines a test's flags with those of the cluster. Environment variables have no effect.</summary>
internal static class TestMemberFlags
{
    // Parts of the names of flags that the cluster sets itself, that need TLS, or that reach beyond the member.
    private static readonly string[] Reserved =
    [
        "-urls", "-dir", "-file", "initial-cluster", "force-new-cluster", "tls", "cert", "discovery", "tracing",
        "log-outputs", "log-rotation", "access-log",
    ];

    /// <exception cref="ArgumentException">One of the test's flags is invalid or reserved.</exception>
    public static FlagValues Parse(IReadOnlyList<string> flags, IReadOnlyList<string> own)
    {
        var values = new FlagValues();
        try
        {
            if (ServerArguments.Parse(flags, values) is [var word, ..])
            {
                throw new FlagValueException($"'{word}' is not a flag");
            }

            if (values.Given.FirstOrDefault(IsReserved) is { } name)
            {
                throw new FlagValueException($"a test cluster does not support --{name}");
            }

            ServerArguments.Parse(own, values);
            ConfigValidator.Check(values, false);
            var level = new LogOptions(values).Level;
            return LogLevels.TryParse(level, out _)
                ? values
                : throw new FlagValueException($"'{level}' is not a log level");
        }
        catch (Exception problem) when (problem is CommandLineException or FlagValueException)
        {
            var isHelp = problem is CommandLineException { IsHelp: true };
            throw new ArgumentException(
                isHelp ? "a test cluster does not support --help" : problem.Message, nameof(flags), problem);
        }
    }

    private static bool IsReserved(string name) =>
        name is "name" or "version" || Array.Exists(Reserved, part => name.Contains(part, StringComparison.Ordinal));
}

using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Ctl.Session;
using Netcd.Doctor.Results;

namespace Netcd.Ctl.Commands.Doctor;

/// <summary><c>--accept</c>, for warnings that the operator knows of.</summary>
internal static class AcceptFlag
{
    private const string Name = "accept";

    public static void AddTo(FlagSet flags) =>
        flags.List(Name, [], "Names of warnings that count only as notes, such as even-voters");

    public static IReadOnlyList<string> Read(Invocation invocation) =>
        invocation.List(Name) is var names
        && names.Except([.. RuleNames.OfClusters, .. RuleNames.OfDirectories, .. RuleNames.Retired]).FirstOrDefault()
            is { } unknown
            ? throw Arguments.Bad(
                $"--{Name}: no finding is called \"{VisibleText.Of(unknown)}\". Its name stands in its square brackets")
            : names;
}

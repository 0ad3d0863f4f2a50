using System.Diagnostics.CodeAnalysis;

namespace Netcd.Ctl;

/// <summary>
/// What this build of the program contains. Kestrel would slow each start of the native <c>etcdctl</c>, so the console
/// is compiled from the same project into <c>etcdctl-console</c>. Programs for the runtime have both parts.
/// </summary>
internal static class ProgramParts
{
    public const string ConsoleProgram = "etcdctl-console";

    [FeatureSwitchDefinition("Netcd.Ctl.HasConsole")]
    public static bool HasConsole => !AppContext.TryGetSwitch("Netcd.Ctl.HasConsole", out var has) || has;

    [FeatureSwitchDefinition("Netcd.Ctl.HasOtherCommands")]
    public static bool HasOtherCommands => !AppContext.TryGetSwitch("Netcd.Ctl.HasOtherCommands", out var has) || has;
}

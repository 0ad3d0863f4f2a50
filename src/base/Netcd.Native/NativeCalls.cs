using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Netcd.Native;

/// <summary>
/// Decides between our calls of Linux and their managed forms, which use only the framework. See docs/adr/0021.
/// </summary>
public static class NativeCalls
{
    private const string Switch = "Netcd.NativeCalls";

    /// <summary>
    /// True on Linux for x86-64 and arm64, unless the runtime's option <c>Netcd.NativeCalls</c> is false. In native
    /// programs it is a constant, so they contain no managed form.
    /// </summary>
#if NET9_0_OR_GREATER
    [FeatureSwitchDefinition(Switch)]
#endif
    public static bool AreOn { get; } = OperatingSystem.IsLinux()
        && RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.Arm64
        && (!AppContext.TryGetSwitch(Switch, out var isOn) || isOn);

    /// <summary>
    /// Makes every native call of an assembly throw. Other systems have a C library with the same names, which would
    /// take our numbers for something else.
    /// </summary>
    public static void Forbid(Assembly assembly) => NativeLibrary.SetDllImportResolver(
        assembly, static (name, _, _) => throw new PlatformNotSupportedException($"this needs Linux's {name}"));

    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "It must come before any native call.")]
    internal static void Guard()
    {
        if (!AreOn)
        {
            Forbid(typeof(NativeCalls).Assembly);
        }
    }
}

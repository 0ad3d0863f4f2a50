using System.Globalization;

namespace Netcd.Native.Signals;

/// <summary>
/// Signals that this process inherited as ignored. A shell ignores SIGINT and SIGQUIT for the background commands of a
/// script, and nohup ignores SIGHUP. The .NET runtime then keeps ignoring them, but Go programs handle the signals they
/// ask for anyway.
/// </summary>
public static class InheritedSignals
{
    /// <summary>Stops ignoring signals. Call this before the runtime is asked to handle them.</summary>
    public static void Obey(params ReadOnlySpan<int> numbers)
    {
        foreach (var number in numbers)
        {
            if (NativeCalls.AreOn && IsIgnored(number))
            {
                _ = LibC.SetSignal(number, LibC.DefaultAction);
            }
        }
    }

    /// <summary>Whether this process ignores a signal.</summary>
    public static bool IsIgnored(int number) => (IgnoredMask() & (1UL << (number - 1))) != 0;

    private static ulong IgnoredMask()
    {
        const string Name = "SigIgn:";
        try
        {
            var line = File.ReadLines("/proc/self/status")
                .FirstOrDefault(static line => line.StartsWith(Name, StringComparison.Ordinal));
            return line is null
                ? 0
                : ulong.Parse(line.AsSpan(Name.Length).Trim(), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return 0; // No /proc here.
        }
    }
}

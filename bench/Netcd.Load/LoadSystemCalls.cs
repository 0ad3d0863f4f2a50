using System.Runtime.InteropServices;

namespace Netcd.Load;

/// <summary>The functions of the C library that are more precise than their counterparts in .NET.</summary>
internal static class LoadSystemCalls
{
    /// <summary>Sleeps without rounding to milliseconds. A signal can end the sleep early.</summary>
    public static void Sleep(TimeSpan time) => _ = SleepMicroseconds((uint)time.TotalMicroseconds);

    [DllImport("libc", EntryPoint = "usleep")]
    private static extern int SleepMicroseconds(uint microseconds);
}

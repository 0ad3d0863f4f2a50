using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Load;

/// <summary>The functions of the C library that .NET lacks, or has only in a less precise form.</summary>
internal static class LoadSystemCalls
{
    private const int MonotonicClock = 1;
    private const int AbsoluteTime = 1;
    private const int CloseOnExec = 0x80000;

    /// <summary>Sleeps without rounding to milliseconds. A signal can end the sleep early.</summary>
    public static void Sleep(TimeSpan time) => _ = SleepMicroseconds((uint)time.TotalMicroseconds);

    /// <summary>Returns a descriptor that becomes readable at the time of <see cref="SetTimer"/>.</summary>
    public static SafeFileHandle NewTimer() => CreateTimer(MonotonicClock, CloseOnExec) is >= 0 and var descriptor
        ? new SafeFileHandle(descriptor, ownsHandle: true)
        : throw new LoadException($"cannot create a timer: {Marshal.GetLastPInvokeErrorMessage()}");

    /// <summary>Sets a timer to a timestamp of <c>Stopwatch</c>, which on Linux is in nanoseconds.</summary>
    public static void SetTimer(SafeHandle timer, long timestamp) => LoadException.ThrowUnless(
        SetTime(timer, AbsoluteTime, [0, 0, timestamp / 1_000_000_000, timestamp % 1_000_000_000], 0) == 0,
        "cannot set a timer");

    /// <summary>Returns the CPU time of all threads of a process, including those that have ended.</summary>
    public static double CpuSeconds(int processId)
    {
        // A timespec has seconds and nanoseconds.
        var time = new long[2];
        return GetCpuClock(processId, out var clock) == 0 && GetTime(clock, time) == 0
            ? time[0] + (time[1] / 1e9)
            : throw new LoadException($"cannot read the CPU time of process {processId}: it is not running");
    }

    /// <summary>Syncs the data of a file, but not its times.</summary>
    public static void SyncData(SafeHandle file)
    {
        if (DataSync(file) != 0)
        {
            throw new LoadException($"fdatasync failed: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    /// <summary>Writes parts, given as pairs of an address and a length. Returns the bytes written, or -1.</summary>
    public static long WriteParts(SafeHandle descriptor, Span<nint> parts) =>
        WriteVector(descriptor, ref parts[0], parts.Length / 2);

    [DllImport("libc", EntryPoint = "writev")]
    private static extern nint WriteVector(SafeHandle descriptor, ref nint parts, int count);

    [DllImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static extern int DataSync(SafeHandle file);

    [DllImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static extern int GetCpuClock(int processId, out int clock);

    [DllImport("libc", EntryPoint = "clock_gettime")]
    private static extern int GetTime(int clock, [Out] long[] time);

    [DllImport("libc", EntryPoint = "timerfd_create", SetLastError = true)]
    private static extern int CreateTimer(int clock, int flags);

    [DllImport("libc", EntryPoint = "timerfd_settime")]
    private static extern int SetTime(SafeHandle timer, int flags, long[] intervalAndTime, nint previous);

    [DllImport("libc", EntryPoint = "usleep")]
    private static extern int SleepMicroseconds(uint microseconds);
}

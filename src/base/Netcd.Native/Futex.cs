using System.Runtime.InteropServices;

namespace Netcd.Native;

/// <summary>Linux's futex(2), for which the C library has no function.</summary>
public static unsafe partial class Futex
{
    private const long WaitPrivate = 128;
    private const long WakePrivate = 129;

    private static long Number => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 202,
        Architecture.Arm64 => 98,
        _ => throw new PlatformNotSupportedException("netcd runs on x86-64 and arm64"),
    };

    /// <summary>Sleeps if the word has the expected value. It may return early, so check the word again.</summary>
    public static void Wait(ref int word, int expected, int milliseconds)
    {
        var limit = stackalloc long[] { milliseconds / 1000, milliseconds % 1000 * 1_000_000L };
        _ = SystemCall(Number, ref word, WaitPrivate, expected, milliseconds == Timeout.Infinite ? null : limit);
    }

    /// <summary>Wakes one thread that sleeps on the word.</summary>
    public static void Wake(ref int word) => _ = SystemCall(Number, ref word, WakePrivate, 1, null);

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial long SystemCall(long number, ref int word, long operation, long value, long* limit);
}

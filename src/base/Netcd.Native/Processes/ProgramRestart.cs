using System.Runtime.InteropServices;

namespace Netcd.Native.Processes;

/// <summary>Restarts the running program in the same process.</summary>
public static class ProgramRestart
{
    /// <summary>
    /// Starts this program again, in this process and with the same arguments and environment. Returns only if that
    /// fails.
    /// </summary>
    /// <param name="file">An open descriptor.</param>
    /// <param name="descriptors">Descriptors under which the new program finds the same file.</param>
    public static void WithDescriptors(int file, IReadOnlyList<int> descriptors)
    {
        ArgumentNullException.ThrowIfNull(descriptors);
        var arguments = Texts("/proc/self/cmdline");
        var environment = Texts("/proc/self/environ");
        foreach (var descriptor in descriptors)
        {
            _ = LibC.Duplicate(file, descriptor);
        }

        _ = LibC.Execute("/proc/self/exe", arguments, environment);
    }

    /// <summary>The same with another program. Returns only if that fails, and says why.</summary>
    public static string As(string program)
    {
        _ = LibC.Execute(program, Texts("/proc/self/cmdline"), Texts("/proc/self/environ"));
        return Marshal.GetLastPInvokeErrorMessage();
    }

    // Each string ends with a zero byte, the array with a null. They stay bytes because an argument need not be valid
    // UTF-8. The memory is never freed, because the new program replaces it.
    private static nint[] Texts(string file)
    {
        var bytes = File.ReadAllBytes(file);
        var memory = Marshal.AllocHGlobal(bytes.Length + 1);
        Marshal.Copy(bytes, 0, memory, bytes.Length);
        var texts = new List<nint>();
        for (var start = 0; start < bytes.Length; start = Array.IndexOf(bytes, (byte)0, start) + 1)
        {
            texts.Add(memory + start);
        }

        texts.Add(0);
        return [.. texts];
    }
}

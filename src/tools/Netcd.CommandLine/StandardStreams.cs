using System.Text;

namespace Netcd.CommandLine;

/// <summary>
/// Finds out which of the three standard streams were open when the program started. If one was closed
/// (<c>&lt;&amp;-</c> in a shell), the runtime uses its number for a file of its own, for example /dev/urandom, before
/// any of our code runs. A put would then read from it without end, and output would be written to it. Go's runtime
/// opens /dev/null instead.
/// </summary>
internal static class StandardStreams
{
    private const string Flags = "flags:";

    // The flags are in the second line.
    private const int StartBytes = 128;

    // An inherited stream cannot have this flag, because descriptors with it are closed when a program starts.
    private const int CloseOnExec = 0x80000;

    public static bool IsOpen(int descriptor)
    {
        if (!OperatingSystem.IsLinux())
        {
            return true;
        }

        try
        {
            using var file = File.OpenHandle($"/proc/self/fdinfo/{descriptor}");
            Span<byte> start = stackalloc byte[StartBytes];
            foreach (var line in Encoding.ASCII.GetString(start[..RandomAccess.Read(file, start, 0)]).Split('\n'))
            {
                if (line.StartsWith(Flags, StringComparison.Ordinal))
                {
                    return (Convert.ToInt32(line[Flags.Length..].Trim(), 8) & CloseOnExec) == 0;
                }
            }

            return true;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // There is no /proc, so assume that the stream is open.
            return true;
        }
    }
}

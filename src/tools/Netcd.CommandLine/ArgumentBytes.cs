using Netcd.Base;

namespace Netcd.CommandLine;

/// <summary>
/// Reads arguments and environment variables as bytes, because keys and file names may contain any bytes. <see
/// cref="ByteText"/> represents them in strings.
/// </summary>
public static class ArgumentBytes
{
    private const char Replacement = '\uFFFD';

    /// <summary>
    /// Returns the arguments of this process with all their bytes. The runtime's own list has lost the bytes that are
    /// not UTF-8.
    /// </summary>
    public static IReadOnlyList<string> OfProcess(string[] arguments)
    {
        if (!arguments.Any(argument => argument.Contains(Replacement)))
        {
            return arguments;
        }

        // The list starts with the program, preceded by its host if there is one.
        var all = ListOf("/proc/self/cmdline");
        return all.Count >= arguments.Length ? all[^arguments.Length..] : arguments;
    }

    /// <summary>Returns the environment variables of this process as NAME=VALUE.</summary>
    public static IReadOnlyList<string> VariablesOfProcess()
    {
        var all = ListOf("/proc/self/environ");
        if (all.Count > 0)
        {
            return all;
        }

        var known = Environment.GetEnvironmentVariables();
        return [.. known.Keys.Cast<string>().Select(name => $"{name}={known[name]}")];
    }

    public static string Text(ReadOnlySpan<byte> bytes) => ByteText.Of(bytes);

    /// <summary>
    /// Whether the text may contain bytes that are not UTF-8. If not, it can be used as ordinary text.
    /// </summary>
    public static bool MayHoldBytes(ReadOnlySpan<char> text) => ByteText.MayHoldBytes(text);

    public static byte[] Bytes(string text) => ByteText.Bytes(text);

    // Returns the zero-terminated strings of a file, or an empty list if it cannot be read.
    private static List<string> ListOf(string file)
    {
        var all = new List<string>();
        try
        {
            // On Windows, any user could create a file with that name.
            var rest = OperatingSystem.IsLinux() ? File.ReadAllBytes(file).AsSpan() : [];
            while (rest.IndexOf((byte)0) is >= 0 and var end)
            {
                all.Add(Text(rest[..end]));
                rest = rest[(end + 1)..];
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // The caller has another source.
        }

        return all;
    }
}

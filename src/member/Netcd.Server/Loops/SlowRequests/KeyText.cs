using System.Text;

namespace Netcd.Server.Loops.SlowRequests;

/// <summary>Formats a key for a trace.</summary>
internal static class KeyText
{
    // A line about a step has no room for a key of a megabyte.
    private const int ShownBytesMax = 1024;

    internal static string Of(ReadOnlySpan<byte> key) => key.Length <= ShownBytesMax
        ? Encoding.UTF8.GetString(key)
        : Encoding.UTF8.GetString(key[..ShownBytesMax]) + "...";
}

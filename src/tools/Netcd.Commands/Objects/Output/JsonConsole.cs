using System.Globalization;
using Netcd.CommandLine;

namespace Netcd.Commands.Objects.Output;

internal static class JsonConsole
{
    /// <summary>
    /// Prints JSON. Go leaves the control characters from U+007F on unescaped, but a terminal obeys them, so they are
    /// escaped there.
    /// </summary>
    public static void WriteJson(this ProgramConsole console, string json) => console.Write(
        console.IsOutputTerminal && json.AsSpan().ContainsAnyInRange('\u007f', '\u009f')
            ? string.Concat(json.Select(static character => character is >= '\u007f' and <= '\u009f'
                ? string.Create(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}")
                : character.ToString()))
            : json);
}

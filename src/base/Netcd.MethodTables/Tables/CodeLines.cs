namespace Netcd.MethodTables.Tables;

internal static class CodeLines
{
    /// <summary>Joins a line for each item, for a place in a template that has this indentation.</summary>
    public static string Lines<T>(this IEnumerable<T> items, int indent, Func<T, string> line) =>
        string.Join("\n" + new string(' ', indent), items.Select(line));

    public static string Literal(bool value) => value ? "true" : "false";
}

using System.Text;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Yaml;

namespace Netcd.Setup.Inheriting;

/// <summary>
/// Reads an <c>etcd.yaml</c> into values of one line each, which can be compared and written into another file. A
/// nested key is "section/key". As in etcd, the last of two equal keys counts.
/// </summary>
internal static class YamlSettings
{
    // Far above any configuration. Aliases could otherwise make a small file fill the memory.
    private const int LengthMax = 1 << 20;

    /// <summary>Returns null if the file is not a YAML map.</summary>
    public static OrderedDictionary<string, string>? Read(byte[] contents)
    {
        try
        {
            var root = YamlReader.Read(SavedText.Decode(contents, Encoding.UTF8));
            return root.Kind == YamlKind.Object && LengthOf(root) <= LengthMax
                ? new(SettingsIn(root).SelectMany(Flatten), StringComparer.Ordinal)
                : null;
        }
        catch (YamlTextException)
        {
            return null;
        }
    }

    /// <summary>Returns the text of each top-level key that has one of the changed settings.</summary>
    public static IEnumerable<string> Write(OrderedDictionary<string, string> settings, List<string> changed) =>
        settings.GroupBy(static one => one.Key.Split('/')[0])
            .Where(group => group.Any(one => changed.Contains(one.Key)))
            .Select(static group => $"{group.Key}:" + string.Concat(group.Select(static one =>
                one.Key.Split('/', 2) is [_, var key] ? $"\n  {key}: {one.Value}" : $" {one.Value}")));

    /// <summary>Returns a value in the form in which it is compared.</summary>
    public static string? Unquoted(string? value) => value?.Replace("\"", "", StringComparison.Ordinal);

    private static IEnumerable<KeyValuePair<string, string>> Flatten(YamlNode top) =>
        (top.Kind == YamlKind.Object
            ? SettingsIn(top).Select(one => KeyValuePair.Create($"{top.Key}/{one.Key}", TextOf(one)))
            : [KeyValuePair.Create(top.Key, TextOf(top))]).Where(static one => one.Value != "null");

    // Other keys mean nothing to etcd. One with quotes and one without can have the same spelling.
    private static IEnumerable<YamlNode> SettingsIn(YamlNode map) =>
        map.Members.Values.Where(static one => one.Key.Length > 0 && IsWord(one.Key)).DistinctBy(static one => one.Key);

    private static long LengthOf(YamlNode node) => node.Key.Length + (node.Plain ?? node.Text).Length
        + node.Items.Concat(node.Members.Values).Sum(LengthOf);

    private static bool IsWord(string text) =>
        text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '+' or '-' or '_' or '~');

    private static string Usual(string word) => word switch
    {
        "" or "~" or "Null" or "NULL" => "null",
        "True" or "TRUE" => "true",
        "False" or "FALSE" => "false",
        _ => word,
    };

    // A plain word stays plain, because it may be a number or a Boolean.
    private static string TextOf(YamlNode node) => node switch
    {
        { Kind: YamlKind.Array } => $"[{string.Join(", ", node.Items.Select(TextOf))}]",
        { Kind: YamlKind.Object } =>
            "{" + string.Join(", ", SettingsIn(node).Select(static one => $"{one.Key}: {TextOf(one)}")) + "}",
        { Plain: { } word } when IsWord(word) => Usual(word),
        _ => GoText.Quote(node.Text),
    };
}

using System.Text;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Netcd.Setup.Inheriting;

/// <summary>
/// Reads an <c>etcd.yaml</c> into values of one line each, which can be compared and written into another file. A
/// nested key is "section/key". As in etcd, the last of two equal keys counts.
/// </summary>
internal sealed class YamlSettings
{
    // Far above any configuration. Aliases could otherwise make a small file fill the memory.
    private const int DepthMax = 32;
    private const int ValueLengthMax = 1 << 20;

    private readonly Dictionary<AnchorName, Node> _anchors = [];
    private readonly Parser _parser;

    private YamlSettings(string text) => _parser = new Parser(new StringReader(text));

    /// <summary>Returns null if the file is not a YAML map.</summary>
    public static OrderedDictionary<string, string>? Read(byte[] contents)
    {
        try
        {
            var reader = new YamlSettings(SavedText.Decode(contents, Encoding.UTF8).TrimStart('\ufeff'));
            reader._parser.Consume<StreamStart>();
            reader._parser.Consume<DocumentStart>();
            return reader.ReadNode(0).Map is { } root ? new(root.SelectMany(Flatten), StringComparer.Ordinal) : null;
        }
        catch (Exception problem) when (problem is YamlException or InvalidOperationException or ArgumentException)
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

    private static IEnumerable<KeyValuePair<string, string>> Flatten(KeyValuePair<string, Node> top) =>
        (top.Value.Map?.Select(one => KeyValuePair.Create($"{top.Key}/{one.Key}", one.Value.Text))
            ?? [KeyValuePair.Create(top.Key, top.Value.Text)]).Where(static one => one.Value != "null");

    private static bool IsWord(string text) =>
        text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '+' or '-' or '_' or '~');

    private static string Usual(string word) => word switch
    {
        "" or "~" or "Null" or "NULL" => "null",
        "True" or "TRUE" => "true",
        "False" or "FALSE" => "false",
        _ => word,
    };

    private Node ReadNode(int depth)
    {
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            return _anchors.GetValueOrDefault(alias.Value) ?? throw new YamlException("unknown anchor");
        }

        // A plain word stays plain, because it may be a number or a Boolean.
        var start = depth < DepthMax ? _parser.Consume<NodeEvent>() : throw new YamlException("nested too deeply");
        var node = start switch
        {
            Scalar { Style: ScalarStyle.Plain, Value: var word } when IsWord(word)
                && start.Tag != "tag:yaml.org,2002:str" => new Node(Usual(word)),
            Scalar scalar => new Node(GoText.Quote(scalar.Value)),
            SequenceStart => ReadList(depth + 1),
            _ => ReadMap(depth + 1),
        };
        if (!start.Anchor.IsEmpty)
        {
            _anchors[start.Anchor] = node;
        }

        return node.Text.Length <= ValueLengthMax ? node : throw new YamlException("too long");
    }

    private Node ReadList(int depth)
    {
        var items = new List<Node>();
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            items.Add(ReadNode(depth));
        }

        return new Node($"[{string.Join(", ", items.Select(static one => one.Text))}]", Items: items);
    }

    private Node ReadMap(int depth)
    {
        var map = new OrderedDictionary<string, Node>(StringComparer.Ordinal);
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            var (key, value) = (_parser.Consume<Scalar>().Value, ReadNode(depth));
            if (key == "<<")
            {
                foreach (var merged in (value.Items ?? [value]).SelectMany(static one => one.Map ?? []))
                {
                    map.TryAdd(merged.Key, merged.Value);
                }
            }
            else if (key.Length > 0 && IsWord(key))
            {
                // Other keys mean nothing to etcd.
                map[key] = value;
            }
        }

        return new Node("{" + string.Join(", ", map.Select(static one => $"{one.Key}: {one.Value.Text}")) + "}", map);
    }

    private sealed record Node(string Text, OrderedDictionary<string, Node>? Map = null, List<Node>? Items = null);
}

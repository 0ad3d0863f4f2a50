using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Netcd.Yaml;

/// <summary>
/// Reads a YAML document as a tree. It does not use the library's representation model, because that rejects repeated
/// keys, which etcd accepts.
/// </summary>
public sealed class YamlReader
{
    // Aliases can repeat a part many times, so a short text can describe a huge document. Both limits count aliases as
    // if they were written out, so callers can walk the tree.
    private const int ValuesMax = 1_000_000;
    private const int DepthMax = 256;

    private readonly Parser _parser;
    private readonly YamlRules _rules;
    private readonly Dictionary<AnchorName, Anchored> _anchors = [];
    private int _values;

    // The greatest depth inside the node that is being read.
    private int _deepest;

    private YamlReader(string text, YamlRules rules) =>
        (_parser, _rules) = (new Parser(new StringReader(text)), rules);

    /// <summary>Returns the first document. A text without one gives a node of <see cref="YamlKind.Null"/>.</summary>
    /// <exception cref="YamlTextException">The text is not valid, or breaks one of the rules.</exception>
    public static YamlNode Read(string text, YamlRules rules = YamlRules.None)
    {
        ArgumentNullException.ThrowIfNull(text);
        var reader = new YamlReader(text.TrimStart('\ufeff'), rules);
        try
        {
            return reader.ReadDocument();
        }
        catch (YamlException problem)
        {
            var last = problem.End.Index > 0 ? problem.End.Line : reader.Reached.Line;
            throw new YamlTextException(problem.Message.TrimEnd('.'), problem.Start.Line, problem.Start.Column, last);
        }
        catch (Exception problem) when (problem is InvalidOperationException or ArgumentException)
        {
            // The library throws these for a key after a bracket that is not closed, and for some escapes.
            var end = reader.Reached;
            throw new YamlTextException("the text after this is not valid", end.Line, end.Column, end.Line);
        }
    }

    private Mark Reached => _parser.Current?.End ?? Mark.Empty;

    private static YamlTextException At(YamlNode node, string message) =>
        new(message, node.Line, node.Column, node.Line);

    private YamlNode ReadDocument()
    {
        _parser.Consume<StreamStart>();
        if (_parser.Accept<StreamEnd>(out _))
        {
            return new YamlNode(YamlKind.Null, "");
        }

        _parser.Consume<DocumentStart>();
        var root = ReadNode(0);
        if (_rules.HasFlag(YamlRules.OneDocument))
        {
            _parser.Consume<DocumentEnd>();
            while (_parser.TryConsume<DocumentStart>(out var next))
            {
                if (ReadNode(0).Kind != YamlKind.Null)
                {
                    throw new YamlException(next.Start, next.End, "there is more than one document");
                }

                _parser.Consume<DocumentEnd>();
            }

            _parser.Consume<StreamEnd>();
        }

        return root;
    }

    private YamlNode ReadNode(int depth)
    {
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            var known = _anchors.GetValueOrDefault(alias.Value)
                ?? throw new YamlException(alias.Start, alias.End, $"there is no anchor '{alias.Value}'");
            Count(alias, known.Values, depth + known.Height);
            return known.Node;
        }

        var (start, values, deepest) = (_parser.Consume<NodeEvent>(), _values, _deepest);
        _deepest = depth;
        Count(start, 1, depth);
        var node = start switch
        {
            Scalar scalar => YamlScalar.Resolve(scalar),
            SequenceStart => ReadList(depth + 1),
            _ => ReadMap(depth + 1),
        };
        node = node with { Line = start.Start.Line, Column = start.Start.Column };
        if (!start.Anchor.IsEmpty)
        {
            _anchors[start.Anchor] = new Anchored(node, _values - values, _deepest - depth);
        }

        _deepest = Math.Max(_deepest, deepest);
        return node;
    }

    private void Count(ParsingEvent place, int values, int depth)
    {
        (_values, _deepest) = (_values + values, Math.Max(_deepest, depth));
        if (_values > ValuesMax || _deepest > DepthMax)
        {
            throw new YamlException(place.Start, place.End, "the document is too large or nested too deeply");
        }
    }

    private YamlNode ReadList(int depth)
    {
        var list = new YamlNode(YamlKind.Array, "");
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            list.Items.Add(ReadNode(depth));
        }

        return list;
    }

    private YamlNode ReadMap(int depth)
    {
        var (map, merged) = (new YamlNode(YamlKind.Object, ""), new List<YamlNode>());
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            var key = ReadNode(depth);
            if (key.Plain == "<<")
            {
                var other = ReadNode(depth);
                merged.AddRange(other.Kind == YamlKind.Array ? other.Items : [other]);
            }
            else
            {
                map.Members[NameOf(key, map)] = ReadNode(depth) with { Key = key.Plain ?? key.Text };
            }
        }

        // Values that are merged from other maps do not replace the map's own.
        foreach (var source in merged)
        {
            foreach (var (name, value) in source.Members)
            {
                map.Members.TryAdd(name, value);
            }
        }

        return map;
    }

    private string NameOf(YamlNode key, YamlNode map) => key.Kind switch
    {
        YamlKind.Array or YamlKind.Object => throw At(key, "invalid map key"),
        _ when !_rules.HasFlag(YamlRules.UniqueKeys) => key.Text,
        YamlKind.Null => throw At(key, "a key is missing"),
        _ => map.Members.ContainsKey(key.Text) ? throw At(key, $"the key '{key.Text}' occurs twice") : key.Text,
    };

    private sealed record Anchored(YamlNode Node, int Values, int Height);
}

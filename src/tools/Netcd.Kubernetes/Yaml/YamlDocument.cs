using System.Text.Json.Nodes;
using Netcd.Kubernetes.Json;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Netcd.Kubernetes.Yaml;

/// <summary>Reads a YAML document as JSON.</summary>
internal sealed class YamlDocument
{
    // Aliases can repeat a part many times, so a short text can describe a huge document.
    private const int ValuesMax = 1_000_000;

    private readonly Parser _parser;
    private readonly Dictionary<AnchorName, JsonNode?> _anchors = [];
    private int _values;

    private YamlDocument(string text) => _parser = new Parser(new StringReader(text));

    public static JsonNode? Read(string text)
    {
        var document = new YamlDocument(text);
        try
        {
            return document.ReadDocument();
        }
        catch (YamlException problem)
        {
            throw new ObjectFormatException(
                $"line {problem.Start.Line}, column {problem.Start.Column}: {problem.Message.TrimEnd('.')}");
        }
        catch (InvalidOperationException)
        {
            // The library throws this for a key after a bracket that is not closed.
            var end = document._parser.Current?.End ?? Mark.Empty;
            throw new ObjectFormatException($"line {end.Line}, column {end.Column}: the text after this is not valid");
        }
    }

    private JsonNode? ReadDocument()
    {
        _parser.Consume<StreamStart>();
        if (_parser.Accept<StreamEnd>(out _))
        {
            return null;
        }

        _parser.Consume<DocumentStart>();
        var node = ReadNode(0);
        _parser.Consume<DocumentEnd>();
        while (_parser.TryConsume<DocumentStart>(out var next))
        {
            if (ReadNode(0) is not null)
            {
                throw new YamlException(next.Start, next.End, "there is more than one document");
            }

            _parser.Consume<DocumentEnd>();
        }

        _parser.Consume<StreamEnd>();
        return node;
    }

    private JsonNode? ReadNode(int depth)
    {
        Check(depth);
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            if (!_anchors.TryGetValue(alias.Value, out var known))
            {
                throw new YamlException(alias.Start, alias.End, $"there is no anchor '{alias.Value}'");
            }

            _values += Count(known);
            Check(depth);
            return known?.DeepClone();
        }

        if (_parser.TryConsume<Scalar>(out var scalar))
        {
            return Keep(scalar.Anchor, ReadScalar(scalar));
        }

        if (_parser.TryConsume<SequenceStart>(out var start))
        {
            var items = new JsonArray();
            while (!_parser.TryConsume<SequenceEnd>(out _))
            {
                items.Add(ReadNode(depth + 1));
            }

            return Keep(start.Anchor, items);
        }

        var begin = _parser.Consume<MappingStart>();
        var members = new JsonObject();
        var merged = new List<JsonNode?>();
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            ReadMember(members, merged, depth);
        }

        Merge(members, merged);
        return Keep(begin.Anchor, members);
    }

    private void Check(int depth)
    {
        _parser.Accept<ParsingEvent>(out var current);
        if (depth > JsonValues.DepthMax || ++_values > ValuesMax)
        {
            throw new YamlException(current!.Start, current.End, "the document is too large or nested too deeply");
        }
    }

    private void ReadMember(JsonObject members, List<JsonNode?> merged, int depth)
    {
        var key = _parser.Consume<Scalar>();
        if (key is { Value: "<<", Style: ScalarStyle.Plain })
        {
            merged.Add(ReadNode(depth + 1));
            return;
        }

        var name = ReadScalar(key) switch
        {
            null => throw new YamlException(key.Start, key.End, "a key is missing"),
            JsonValue value when value.TryGetValue(out string? text) => text,
            var other => YamlNumber.Of(other),
        };
        if (!members.TryAdd(name, null))
        {
            throw new YamlException(key.Start, key.End, $"the key '{name}' occurs twice");
        }

        members[name] = ReadNode(depth + 1);
    }

    // Values that are merged from other mappings do not replace the mapping's own.
    private static void Merge(JsonObject members, List<JsonNode?> merged)
    {
        foreach (var source in merged.SelectMany(static node => node is JsonArray list ? [.. list] : new[] { node }))
        {
            foreach (var (name, value) in source as JsonObject ?? [])
            {
                members.TryAdd(name, value?.DeepClone());
            }
        }
    }

    private static JsonNode? ReadScalar(Scalar scalar)
    {
        var isTagged = !scalar.Tag.IsEmpty && scalar.Tag.Value.EndsWith(":str", StringComparison.Ordinal);
        if (isTagged || scalar.Style != ScalarStyle.Plain)
        {
            return JsonValue.Create(scalar.Value);
        }

        if (YamlPlain.NotFinite.Contains(scalar.Value))
        {
            throw new YamlException(scalar.Start, scalar.End, $"the number {scalar.Value} is not possible here");
        }

        return YamlPlain.TryRead(scalar.Value, out var value) ? value : JsonValue.Create(scalar.Value);
    }

    private static int Count(JsonNode? node) => node switch
    {
        JsonObject members => 1 + members.Sum(member => Count(member.Value)),
        JsonArray items => 1 + items.Sum(Count),
        _ => 1,
    };

    private JsonNode? Keep(AnchorName anchor, JsonNode? node)
    {
        if (!anchor.IsEmpty)
        {
            _anchors[anchor] = node;
        }

        return node;
    }
}

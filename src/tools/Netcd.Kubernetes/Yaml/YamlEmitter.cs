using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Yaml;

/// <summary>
/// Writes YAML in the form of <c>sigs.k8s.io/yaml</c>, which kubectl uses: lists are not indented under their key, and
/// long lines are folded at the first space after column 80.
/// </summary>
internal sealed class YamlEmitter(TextWriter output)
{
    private const int KeyBytesMax = 128;

    private readonly YamlLine _line = new(output);

    public void WriteDocument(JsonNode? node)
    {
        WriteNode(node, isInMapping: false);
        _line.StartLine();
    }

    private void WriteNode(JsonNode? node, bool isInMapping)
    {
        switch (node)
        {
            case JsonObject { Count: > 0 } members:
                WriteMapping(members);
                break;
            case JsonObject:
                _line.Indicator("{}", needsSpace: true);
                break;
            case JsonArray { Count: > 0 } items:
                WriteList(items, isInMapping);
                break;
            case JsonArray:
                _line.Indicator("[]", needsSpace: true);
                break;
            case JsonValue value when value.TryGetValue(out string? text):
                WriteText(text, isKey: false);
                break;
            default:
                _line.Indicator(YamlNumber.Of(node), needsSpace: true);
                break;
        }
    }

    private void WriteMapping(JsonObject members)
    {
        var outer = _line.Indent();
        foreach (var (key, value) in NaturalOrder.Sort(members))
        {
            _line.StartLine();
            if (IsSimpleKey(key))
            {
                WriteText(key, isKey: true);
                _line.Indicator(":", needsSpace: false);
            }
            else
            {
                _line.Indicator("?", needsSpace: true, keepsIndention: true);
                WriteText(key, isKey: false);
                _line.StartLine();
                _line.Indicator(":", needsSpace: true, keepsIndention: true);
            }

            WriteNode(value, isInMapping: true);
        }

        _line.Indentation = outer;
    }

    private void WriteList(JsonArray items, bool isInMapping)
    {
        var outer = isInMapping && !_line.HasOnlyIndention ? _line.Indentation : _line.Indent();
        foreach (var item in items)
        {
            _line.StartLine();
            _line.Indicator("-", needsSpace: true, keepsIndention: true);
            WriteNode(item, isInMapping: false);
        }

        _line.Indentation = outer;
    }

    private static bool IsSimpleKey(string key) =>
        !YamlTraits.Of(key).HasBreak && System.Text.Encoding.UTF8.GetByteCount(key) <= KeyBytesMax;

    private void WriteText(string text, bool isKey)
    {
        var traits = YamlTraits.Of(text);
        var outer = _line.IndentScalar();
        var scalar = new YamlScalarWriter(_line, text, canFold: !isKey);
        if (text.Contains('\n', StringComparison.Ordinal) && traits.AllowsBlock && !isKey)
        {
            scalar.WriteLiteral();
        }
        else if (YamlPlain.IsText(text) && !text.Contains('\n', StringComparison.Ordinal) && traits.AllowsSingleQuotes)
        {
            if (traits.AllowsPlain)
            {
                scalar.WritePlain();
            }
            else
            {
                scalar.WriteSingleQuoted();
            }
        }
        else
        {
            scalar.WriteDoubleQuoted();
        }

        _line.Indentation = outer;
    }
}

namespace Netcd.Kubernetes.Schema;

/// <summary>Reads the lines of a table; <c>docs/formats/kubernetes-values.md</c> describes them.</summary>
internal sealed class SchemaParser(SchemaTable table)
{
    private const int NumberMax = (1 << 29) - 1;

    private static readonly Dictionary<string, SchemaValue> Values = new(StringComparer.Ordinal)
    {
        ["string"] = SchemaValue.Text,
        ["int32"] = SchemaValue.Int32,
        ["int64"] = SchemaValue.Int64,
        ["bool"] = SchemaValue.Bool,
        ["double"] = SchemaValue.Double,
        ["bytes"] = SchemaValue.Bytes,
        ["time"] = SchemaValue.Time,
        ["microtime"] = SchemaValue.MicroTime,
        ["duration"] = SchemaValue.Duration,
        ["quantity"] = SchemaValue.Quantity,
        ["int-or-string"] = SchemaValue.IntOrString,
        ["json"] = SchemaValue.Json,
        ["texts"] = SchemaValue.Texts,
    };

    private readonly Dictionary<SchemaField, int> _lines = [];
    private string _package = "";
    private string _apiVersion = "";
    private SchemaType? _type;
    private int _line;

    /// <exception cref="ObjectFormatException">A line is not valid, or names a type that is missing.</exception>
    public void Read(TextReader text)
    {
        while (text.ReadLine() is { } line)
        {
            _line++;
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (words.Length > 0 && words[0][0] != '#')
            {
                ReadLine(words);
            }
        }

        if (table.Link() is { } field)
        {
            throw Invalid(_lines.GetValueOrDefault(field), $"there is no type {field.TypeName}");
        }
    }

    /// <summary>Checks that the fields that were read do not make a message endless.</summary>
    /// <exception cref="ObjectFormatException">A message always contains itself.</exception>
    public void CheckCycles()
    {
        foreach (var (field, line) in _lines)
        {
            if (field.Type?.AlwaysContains(field) == true)
            {
                throw Invalid(line, $"the type {field.TypeName} contains itself without end");
            }
        }
    }

    private static ObjectFormatException Invalid(int line, string problem) => new($"line {line}: {problem}");

    private void ReadLine(string[] words)
    {
        switch (words)
        {
            case ["package", var name, .. var rest]:
                _package = name;
                _apiVersion = rest.Length > 0 ? rest[0] : "";
                _type = null;
                break;
            case ["resource", var plural, var kind, var apiVersion, "namespaced", .. var rest]:
                AddResource(plural, kind, apiVersion, isNamespaced: true, rest);
                break;
            case ["resource", var plural, var kind, var apiVersion, "cluster", .. var rest]:
                AddResource(plural, kind, apiVersion, isNamespaced: false, rest);
                break;
            case ["kind", var name] when _package.Length > 0 && _apiVersion.Length > 0:
                _type = table.Open($"{_package}.{name}");
                table.AddKind(_apiVersion, name, _type);
                break;
            case ["type", var name] when _package.Length > 0:
                _type = table.Open($"{_package}.{name}");
                break;
            case ["either", var name] when _package.Length > 0:
                _type = table.Open($"{_package}.{name}");
                _type.IsEither = true;
                break;
            case [var digits, var name, var type] when _type is not null && int.TryParse(digits, out var number):
                AddField(number, name, type);
                break;
            default:
                throw Invalid(_line, $"cannot understand '{string.Join(' ', words)}'");
        }
    }

    private void AddResource(string plural, string kind, string apiVersion, bool isNamespaced, string[] rest)
    {
        var shortNames = rest.Length > 0 && rest[0] != "-" ? rest[0].Split(',') : [];
        var slash = apiVersion.IndexOf('/', StringComparison.Ordinal);
        // Custom resources are stored under their group.
        var place = rest.Length > 1 ? rest[1] : slash < 0 ? plural : $"{apiVersion[..slash]}/{plural}";
        table.AddResource(new ResourceName(
            kind, apiVersion, plural, kind.ToLowerInvariant(), shortNames, isNamespaced, place));
    }

    private void AddField(int number, string name, string type)
    {
        if (number is < 1 or > NumberMax)
        {
            throw Invalid(_line, $"a field's number must be between 1 and {NumberMax}");
        }

        var shape = SchemaShape.Single;
        foreach (var (prefix, meaning) in Prefixes)
        {
            if (type.StartsWith(prefix, StringComparison.Ordinal))
            {
                (shape, type) = (meaning, type[prefix.Length..]);
                break;
            }
        }

        var isSimple = Values.TryGetValue(type, out var value);
        var field = new SchemaField
        {
            Number = number,
            Name = name.TrimEnd('?'),
            OmitsEmpty = name.EndsWith('?'),
            OmitsZero = name.EndsWith("??", StringComparison.Ordinal),
            Shape = shape,
            Value = isSimple ? value : SchemaValue.Message,
            TypeName = isSimple ? "" : type.Contains('.', StringComparison.Ordinal) ? type : $"{_package}.{type}",
        };
        if (field.IsInline && (isSimple || shape is SchemaShape.List or SchemaShape.Map))
        {
            throw Invalid(_line, "a field with the name '.' must be one message");
        }

        _lines[field] = _line;
        _type!.Add(field);
    }

    private static (string Prefix, SchemaShape Meaning)[] Prefixes { get; } =
        [("*", SchemaShape.Pointer), ("[]", SchemaShape.List), ("map:", SchemaShape.Map)];
}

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
            ReadLine(line);
        }

        foreach (var (field, line) in _lines)
        {
            Link(field, line);
        }
    }

    /// <summary>
    /// Reads a table that is known to be valid and names each type once. Most commands need few types, so the fields
    /// of a type are read when it is first used.
    /// </summary>
    public void ReadLazily(string text)
    {
        for (var start = 0; start < text.Length;)
        {
            var first = EndOfLine(text, start);
            ReadLine(text[start..first]);
            var end = first;
            while (end < text.Length && char.IsAsciiDigit(text[end]))
            {
                end = EndOfLine(text, end);
            }

            var package = _package;
            _type?.Defer(() => text[first..end].Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => Link(FieldOf(line.Split(' '), package), 0)));
            start = end;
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

    private static int EndOfLine(string text, int start) =>
        text.IndexOf('\n', start) is >= 0 and var end ? end + 1 : text.Length;

    private SchemaField Link(SchemaField field, int line)
    {
        if (field.TypeName.Length > 0)
        {
            field.Type = table.FindType(field.TypeName) ?? throw Invalid(line, $"there is no type {field.TypeName}");
        }

        return field;
    }

    private void ReadLine(string line)
    {
        var words = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        switch (words)
        {
            case [] or [['#', ..], ..]:
                break;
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
            case [var digits, _, _, ..] and { Length: <= 4 } when _type is not null && int.TryParse(digits, out _):
                var field = FieldOf(words, _package);
                _lines[field] = _line;
                _type.Add(field);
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
        table.AddResource(
            new ResourceName(kind, apiVersion, plural, kind.ToLowerInvariant(), shortNames, isNamespaced, place)
            {
                IsInEveryRelease = SpanAt(rest, 2) == ReleaseSpan.All,
            });
    }

    private ReleaseSpan SpanAt(string[] words, int index) => index >= words.Length
        ? ReleaseSpan.All
        : ReleaseSpan.Parse(words[index]) ?? throw Invalid(_line, $"'{words[index]}' is not a span of releases");

    private SchemaField FieldOf(string[] words, string package)
    {
        var (number, name, type) = (int.Parse(words[0]), words[1], words[2]);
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
            TypeName = isSimple ? "" : type.Contains('.', StringComparison.Ordinal) ? type : $"{package}.{type}",
            Releases = SpanAt(words, 3),
        };
        if (field.IsInline && (isSimple || shape is SchemaShape.List or SchemaShape.Map))
        {
            throw Invalid(_line, "a field with the name '.' must be one message");
        }

        return field;
    }

    private static (string Prefix, SchemaShape Meaning)[] Prefixes { get; } =
        [("*", SchemaShape.Pointer), ("[]", SchemaShape.List), ("map:", SchemaShape.Map)];
}

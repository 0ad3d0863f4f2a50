using System.Text.RegularExpressions;

namespace Netcd.MethodTables.Schema;

/// <summary>
/// Reads a .proto file in which each declaration has a line of its own. protoc checks the file when it builds
/// Netcd.Proto, so this only refuses lines that it would not understand.
/// </summary>
internal sealed partial class DeclarationReader(List<DeclaredType> types, List<DeclaredMethod> methods)
{
    private readonly Stack<Block> _open = new();
    private string _package = "";
    private string _codeNamespace = "";

    public void Read(string path, string text)
    {
        foreach (var (index, line) in text.Split('\n').Index())
        {
            var parts = line.Split("//", 2, StringSplitOptions.TrimEntries);
            try
            {
                Read(parts[0], parts is [_, var comment] ? comment.Split(' ') : [], _open.FirstOrDefault());
            }
            catch (InvalidDataException problem)
            {
                throw new InvalidDataException($"{Path.GetFileName(path)}:{index + 1}: {problem.Message}", problem);
            }
        }
    }

    private void Read(string line, string[] comment, Block? block)
    {
        switch (Word().Matches(line).Select(word => word.Value).ToArray())
        {
            case [] or ["syntax" or "import" or "reserved", ..]:
                break;
            case ["package", var name, ";"]:
                _package = name;
                break;
            case ["option", "csharp_namespace", "=", var name, ";"]:
                _codeNamespace = name;
                break;
            case [("message" or "enum") and var kind, var name, "{", .. var rest] when rest is [] or ["}"]:
                types.Add(new DeclaredType(block?.Name ?? _package, name, _codeNamespace, isEnum: kind == "enum"));
                if (rest is [])
                {
                    _open.Push(new Block(types[^1].FullName, types[^1], Oneof: null, []));
                }

                break;
            case ["service", var name, "{"]:
                _open.Push(new Block($"{_package}.{name}", Type: null, Oneof: null, Marks(comment)));
                break;
            case ["oneof", var name, "{"] when block is not null:
                _open.Push(block with { Oneof = name });
                break;
            case ["}"]:
                _open.Pop();
                break;
            case ["rpc", var name, "(", .. var rest, ")", ";"] when block is not null:
                var middle = Array.IndexOf(rest, ")");
                methods.Add(new(block.Name, name, rest[middle - 1], rest[^1], [.. block.Marks, .. Marks(comment)])
                {
                    StreamsRequests = rest[0] == "stream",
                    StreamsResponses = rest[^2] == "stream",
                });
                break;
            case [.. var type, var name, "=", var number, ";"] when block?.Type is { } owner:
                var typeName = type is ["map", ..] ? "map" : type.LastOrDefault("");
                owner.Fields.Add(new(int.Parse(number), name, typeName, type is ["repeated", ..], block.Oneof));
                break;
            default:
                throw new InvalidDataException($"expected one declaration without options, found \"{line}\"");
        }
    }

    private static string[] Marks(string[] comment) => Array.Find(comment, word => word is not
        (['/', ..] or DeclaredMethod.Proxied or DeclaredMethod.Repeatable or DeclaredMethod.Endless)) is { } unknown
        ? throw new InvalidDataException($"\"{unknown}\" is not a mark; rpc.proto lists the marks above its services")
        : comment;

    [GeneratedRegex("""[\w.-]+|[^\s"]""", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Word();

    private sealed record Block(string Name, DeclaredType? Type, string? Oneof, string[] Marks);
}

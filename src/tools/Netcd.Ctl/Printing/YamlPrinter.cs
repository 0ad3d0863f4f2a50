using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;
using Netcd.Proto.EtcdServer;

namespace Netcd.Ctl.Printing;

/// <summary>
/// Prints the answers of the JSON format as YAML documents, with readable keys and values. For a range, it prints only
/// the values, each after a comment with its key.
/// </summary>
internal sealed class YamlPrinter(ProgramConsole console, bool isHex) : JsonPrinter(console, isHex, "yaml")
{
    private bool _hasDocument;

    public override void Get(RangeResponse answer, bool valueOnly = false)
    {
        foreach (var pair in answer.Kvs)
        {
            Separate();
            Console.WriteLine("# " + VisibleText.Of(pair.Key.Span));
            Console.Write(ReadableYaml.OfValue(pair.Value.Memory));
        }
    }

    protected override GoJsonWriter NewWriter() => new() { HasReadableBytes = true };

    protected override void Print(GoJsonWriter json)
    {
        Separate();
        Console.Write(ReadableYaml.Of(JsonNode.Parse(json.ToString())));
    }

    private void Separate()
    {
        Console.Write(_hasDocument ? "---\n" : "");
        _hasDocument = true;
    }
}

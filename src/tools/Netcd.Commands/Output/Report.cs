using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Inspect.Values;

namespace Netcd.Commands.Output;

/// <summary>The output of a command that reads a store, in the format of <c>--write-out</c>.</summary>
public sealed class Report
{
    private const string FormatFlag = "write-out";

    private readonly ProgramConsole _console;
    private bool _hasDocument;

    private Report(ProgramConsole console, ReportFormat format)
    {
        _console = console;
        Format = format;
    }

    public ReportFormat Format { get; }

    public bool IsText => Format == ReportFormat.Text;

    /// <summary>
    /// Creates a report. Open the store first, because <c>etcdctl</c> reads the environment only then.
    /// </summary>
    public static Report Create(Invocation invocation) => new(
        invocation.Console,
        invocation.Flags.Find(FormatFlag)?.Text switch
        {
            null or "" or "simple" or "table" => ReportFormat.Text,
            "json" => ReportFormat.Json,
            "yaml" => ReportFormat.Yaml,
            _ => throw new ExitException(ExitCodes.BadFeature, "unsupported output format"),
        });

    /// <summary>
    /// Writes a value into a record. In JSON it is written in base64, and in YAML as an object's fields, text or
    /// hexadecimal digits.
    /// </summary>
    public static void WriteValue(GoJsonWriter record, ReadOnlySpan<byte> value)
    {
        if (record.HasReadableBytes && ValueContent.Read(value.ToArray()) is { Stored: not null, Fields: { } fields })
        {
            record.Raw(fields.ToJsonString());
        }
        else
        {
            record.Bytes(value);
        }
    }

    /// <summary>Writes lines for people.</summary>
    public void Text(string lines) => _console.Write(lines);

    /// <summary>Writes one record in a format for programs.</summary>
    public void Record(Action<GoJsonWriter> write)
    {
        var json = new GoJsonWriter { HasReadableBytes = Format == ReportFormat.Yaml };
        write(json.BeginObject());
        json.EndObject();
        if (Format == ReportFormat.Json)
        {
            _console.WriteLine(json.ToString());
            return;
        }

        _console.Write(_hasDocument ? "---\n" : "");
        _hasDocument = true;
        _console.Write(ReadableYaml.Of(JsonNode.Parse(json.ToString())));
    }
}

public enum ReportFormat
{
    /// <summary>Text for people.</summary>
    Text,

    /// <summary>One JSON object per line.</summary>
    Json,

    /// <summary>YAML documents.</summary>
    Yaml,
}

using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.Kubernetes;

namespace Netcd.Commands.Objects.Output;

/// <summary>Prints the whole result of a command as one JSON or YAML document.</summary>
internal sealed class DocumentOutput(Invocation invocation)
{
    private readonly ObjectFormat _format =
        ObjectFormats.Read(invocation, ObjectFormat.Table, ObjectFormat.Yaml, ObjectFormat.Json);

    /// <summary>Whether the user wants the command's own text instead.</summary>
    public bool IsTable => _format == ObjectFormat.Table;

    public void Write(JsonObject document)
    {
        if (_format == ObjectFormat.Yaml)
        {
            invocation.Console.WriteYaml(document);
            return;
        }

        using var text = new StringWriter();
        JsonText.Write(document, text);
        invocation.Console.WriteJson(text.ToString());
    }
}

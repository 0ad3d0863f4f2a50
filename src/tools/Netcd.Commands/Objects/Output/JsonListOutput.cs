using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Kubernetes;

namespace Netcd.Commands.Objects.Output;

/// <summary>Prints one object, or a List of all objects, as JSON.</summary>
internal sealed class JsonListOutput(ProgramConsole console, bool isSingle) : ObjectOutput
{
    private const string Head = "{\n    \"apiVersion\": \"v1\",\n    \"items\": [";

    private const string Foot =
        "],\n    \"kind\": \"List\",\n    \"metadata\": {\n        \"resourceVersion\": \"\"\n    }\n}";

    private bool _isBegun;

    public override void Add(RegistryObject item)
    {
        var text = Text(item.Content);
        if (isSingle)
        {
            console.WriteJson(text);
            return;
        }

        // Newlines within texts are escaped, so each newline here starts a line of the object.
        const string Indent = "\n        ";
        console.Write(_isBegun ? $",{Indent}" : Head + Indent);
        console.WriteJson(text.TrimEnd('\n').Replace("\n", Indent, StringComparison.Ordinal));
        _isBegun = true;
    }

    public override void End()
    {
        if (!isSingle)
        {
            console.WriteLine((_isBegun ? "\n    " : Head) + Foot);
        }
    }

    private static string Text(JsonObject? content)
    {
        using var text = new StringWriter();
        JsonText.Write(content, text);
        return text.ToString();
    }
}

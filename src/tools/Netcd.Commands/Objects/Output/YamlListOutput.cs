using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Registry;

namespace Netcd.Commands.Objects.Output;

/// <summary>Prints one object, or a List of all objects, as YAML.</summary>
internal sealed class YamlListOutput(ProgramConsole console, bool isSingle) : ObjectOutput
{
    private bool _isBegun;

    public override void Add(RegistryObject item)
    {
        if (!isSingle && !_isBegun)
        {
            console.Write("apiVersion: v1\nitems:\n");
        }

        _isBegun = true;

        // A list of one element looks exactly like an element of the whole list.
        console.WriteYaml(isSingle ? item.Content : new JsonArray(item.Content));
    }

    public override void End()
    {
        if (isSingle)
        {
            return;
        }

        console.Write(_isBegun ? "" : "apiVersion: v1\nitems: []\n");
        console.Write("kind: List\nmetadata:\n  resourceVersion: \"\"\n");
    }
}

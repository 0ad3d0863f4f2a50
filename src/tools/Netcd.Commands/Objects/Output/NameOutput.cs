using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Registry;

namespace Netcd.Commands.Objects.Output;

/// <summary>Prints names with their types, one per line, such as <c>pod/web-0</c>.</summary>
internal sealed class NameOutput(ProgramConsole console) : ObjectOutput
{
    public override void Add(RegistryObject item) =>
        console.WriteLine(VisibleText.Of(item.Resource.NameOf(item.Name)));

    public override void End()
    {
    }
}

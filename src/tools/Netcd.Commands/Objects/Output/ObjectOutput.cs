using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Registry;

namespace Netcd.Commands.Objects.Output;

/// <summary>Prints objects one by one, while they are read.</summary>
internal abstract class ObjectOutput
{
    public static ObjectOutput Create(
        ProgramConsole console, ObjectFormat format, TableOptions options, bool isSingle) => format switch
        {
            ObjectFormat.Yaml => new YamlListOutput(console, isSingle),
            ObjectFormat.Json => new JsonListOutput(console, isSingle),
            ObjectFormat.Name => new NameOutput(console),
            _ => new TableOutput(console, options),
        };

    public abstract void Add(RegistryObject item);

    /// <summary>Prints the rest of the output after all objects have been added.</summary>
    public abstract void End();
}

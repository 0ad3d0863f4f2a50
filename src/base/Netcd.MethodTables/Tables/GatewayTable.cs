using Netcd.MethodTables.Schema;

namespace Netcd.MethodTables.Tables;

/// <summary>The paths of the JSON gateway.</summary>
internal static class GatewayTable
{
    public static string Write(ApiSchema schema)
    {
        var routes =
            from method in schema.Methods
            from path in method.GatewayPaths
            select $"Add(\"{path}\", \"{method.Path}\", {schema.RequestOf(method).ClassName}.Descriptor, "
                + $"{schema.ResponseOf(method).ClassName}.Descriptor);";
        return $$"""
            namespace Netcd.Web.Gateway;

            internal sealed partial class Routes
            {
                private partial void AddAll()
                {
                    {{routes.Lines(8, line => line)}}
                }
            }
            """;
    }
}

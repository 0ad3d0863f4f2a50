using Netcd.MethodTables.Schema;

namespace Netcd.MethodTables.Tables;

/// <summary>The enum of all methods, and their names.</summary>
internal static class RpcTable
{
    public static string Write(ApiSchema schema)
    {
        var endless = schema.Methods.Where(method => method.Marks.Contains(DeclaredMethod.Endless));
        return $$"""
            namespace Netcd.Api.Access;

            /// <summary>All methods of all services.</summary>
            internal enum Rpc
            {
                {{schema.Methods.Lines(4, method => $"{method.Identifier},")}}
            }

            internal static class RpcTraits
            {
                /// <summary>Returns the service and method as they appear in a call's path.</summary>
                public static (string Service, string Name) NameOf(Rpc rpc) => rpc switch
                {
                    {{schema.Methods.Lines(8, one => $"Rpc.{one.Identifier} => (\"{one.Service}\", \"{one.Name}\"),")}}
                    _ => throw new Netcd.Base.InvariantException($"method {rpc} has no name"),
                };

                /// <summary>Whether calls end only when the client ends them.</summary>
                public static bool IsEndless(Rpc rpc) => rpc switch
                {
                    {{endless.Lines(8, method => $"Rpc.{method.Identifier} => true,")}}
                    _ => false,
                };
            }
            """;
    }
}

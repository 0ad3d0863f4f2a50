using Netcd.MethodTables.Schema;

namespace Netcd.MethodTables.Tables;

/// <summary>The methods that the gRPC proxy passes on unchanged.</summary>
internal static class ProxyTable
{
    public static string Write(ApiSchema schema)
    {
        var passed = schema.Methods.Where(method => method.Marks.Contains(DeclaredMethod.Proxied));
        return $$"""
            namespace Netcd.Proxy.Calls;

            internal static class PassedMethods
            {
                /// <param name="methods">Receives the methods.</param>
                /// <param name="doneOf">Returns what follows a successful unary call of a path, if anything.</param>
                public static void AddTo(MethodList methods, Func<string, Action?> doneOf)
                {
                    {{passed.Lines(8, method => Pass(schema, method))}}
                }
            }
            """;
    }

    private static string Pass(ApiSchema schema, DeclaredMethod method)
    {
        var names = $"\"{method.Service}\", \"{method.Name}\"";
        var isRepeatable = CodeLines.Literal(method.Marks.Contains(DeclaredMethod.Repeatable));
        return method switch
        {
            { StreamsRequests: true } =>
                throw new InvalidDataException($"{method.Path}: the proxy cannot pass on a stream of requests"),
            { StreamsResponses: true } =>
                $"methods.PassStream({names}, {schema.RequestOf(method).ClassName}.Parser, "
                + $"{schema.ResponseOf(method).ClassName}.Parser);",
            _ => $"methods.Pass({names}, isRepeatable: {isRepeatable}, done: doneOf(\"{method.Path}\"));",
        };
    }
}

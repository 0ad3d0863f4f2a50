using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Netcd.MethodTables.Schema;

namespace Netcd.MethodTables.Tables;

/// <summary>
/// The list of handlers. A handler is a class that passes a member of Rpc to its base class. Its primary constructor
/// takes the ApiContext, and may also take the InnerMethods.
/// </summary>
internal static class HandlerTable
{
    public static string Write(ApiSchema schema, Compilation project)
    {
        var handlers = (
            from tree in project.SyntaxTrees
            from declaration in tree.GetRoot()
                .DescendantNodes(node => node is not TypeDeclarationSyntax).OfType<ClassDeclarationSyntax>()
            from argument in declaration.BaseList?.DescendantNodes().OfType<MemberAccessExpressionSyntax>() ?? []
            where argument.Expression.ToString() == "Rpc"
            select (Rpc: argument.Name.ToString(), Class: declaration)).ToLookup(one => one.Rpc, one => one.Class);
        var ordered = schema.Methods.SelectMany(method => handlers[method.Identifier]);
        return $$"""
            namespace Netcd.Api;

            internal static class Handlers
            {
                public static Netcd.Grpc.Method[] All(Calls.ApiContext api, Inner.InnerMethods inner) =>
                [
                    {{ordered.Lines(8, Creation)}}
                ];
            }
            """;
    }

    private static string Creation(ClassDeclarationSyntax handler)
    {
        var space = handler.Ancestors().OfType<BaseNamespaceDeclarationSyntax>().First().Name;
        var parameters = handler.ChildNodes().FirstOrDefault(node => node.IsKind(SyntaxKind.ParameterList));
        var arguments = parameters is ParameterListSyntax { Parameters.Count: 2 } ? "api, inner" : "api";
        return $"new global::{space}.{handler.Identifier.Text}({arguments}).Method,";
    }
}

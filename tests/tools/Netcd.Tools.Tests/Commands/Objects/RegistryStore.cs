using System.Text.Json.Nodes;
using Netcd.Commands.Objects;
using Netcd.Inspect.Tests;
using Netcd.Kubernetes;
using Netcd.TestKit;

namespace Netcd.Commands.Tests.Objects;

/// <summary>Stores objects that are given as YAML like an API server.</summary>
internal static class RegistryStore
{
    /// <summary>The current time in all tests about objects.</summary>
    public const string Now = "2026-01-10T12:00:00Z";

    public static ManualTime Clock()
    {
        var time = new ManualTime();
        time.Advance(DateTimeOffset.Parse(Now) - DateTimeOffset.UnixEpoch);
        return time;
    }

    /// <summary>Runs a command of <c>k8s</c> on a store.</summary>
    public static Task<CommandResult> RunAsync(this FakeStore store, params string[] arguments) =>
        CommandResult.RunAsync(
            open => KubernetesCommands.Create(open, Clock()), store, ["k8s", .. arguments]);

    public static FakeStore Of(params ReadOnlySpan<string> objects)
    {
        var store = new FakeStore();
        foreach (var item in objects)
        {
            store.PutObject(item);
        }

        return store;
    }

    public static FakeStore PutObject(this FakeStore store, string yaml, string prefix = "/registry")
    {
        var content = Parse(yaml);
        var resource = KindTable.BuiltIn.Resources.First(one =>
            one.Kind == (string?)content["kind"] && one.ApiVersion == (string?)content["apiVersion"]);
        var encoding = resource.Kind == "CustomResourceDefinition" ? ValueEncoding.Json : ValueEncoding.Protobuf;
        var path = resource.IsNamespaced
            ? $"{content["metadata"]!["namespace"] ?? "default"}/{content["metadata"]!["name"]}"
            : $"{content["metadata"]!["name"]}";
        return store.Put(
            $"{prefix}/{resource.Place}/{path}", ObjectWriter.Write(content, encoding, KindTable.BuiltIn));
    }

    public static JsonObject Parse(string yaml) => (JsonObject)YamlText.Read(yaml)!;
}

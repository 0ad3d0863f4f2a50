using System.Text;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Recovery;

/// <summary>Reads a namespace with its objects, and the definitions and volumes that they need.</summary>
internal static class NamespaceContent
{
    /// <summary>Returns the objects at the revision that <see cref="NamespaceMoment"/> finds, in key order.</summary>
    public static async Task<List<SavedObject>> ReadAsync(
        ClusterRegistry registry, string space, NamespaceMoment moment, CancellationToken cancellation)
    {
        var revision = await moment.FindAsync(cancellation);
        List<SavedObject> objects = [];
        string[] prefixes = registry.Prefix == RegistryPrefix.FirstOfOpenShift
            ? [registry.Prefix, RegistryPrefix.SecondOfOpenShift]
            : [registry.Prefix];
        foreach (var prefix in prefixes)
        {
            foreach (var folder in await FindFoldersAsync(registry.Reader, prefix, space, revision, cancellation))
            {
                var span = KeySpan.Prefix(Encoding.UTF8.GetBytes(folder));
                await AddAsync(prefix, registry.Reader.ReadKeysAsync(span, revision, withValues: true, cancellation));
            }
        }

        var needed = objects.Select(NeededBy).OfType<string>().Prepend($"namespaces/{space}");
        var keys = needed.Distinct(StringComparer.Ordinal)
            .Select(path => new KeyAt(Encoding.UTF8.GetBytes($"{registry.Prefix}/{path}"), revision));
        await AddAsync(registry.Prefix, registry.Reader.FindEachAsync([.. keys], cancellation).OfType<StoredKey>());
        if (objects.TrueForAll(IsInEveryNamespace))
        {
            await moment.TellOfMissingAsync(cancellation);
        }

        return objects;

        async Task AddAsync(string prefix, IAsyncEnumerable<StoredKey> found) => objects.AddRange(
            await found.Select(key => SavedObject.At(key, prefix, registry.Kinds)).OfType<SavedObject>()
                .ToListAsync(cancellation));
    }

    /// <summary>The path of a custom resource's definition below the prefix; null for a built-in resource.</summary>
    public static string? DefinitionOf(SavedObject item) =>
        item.Place.Group is "" or "apiextensions.k8s.io" or "apiregistration.k8s.io"
        || item.Prefix == RegistryPrefix.SecondOfOpenShift
            ? null
            : $"apiextensions.k8s.io/customresourcedefinitions/{item.Resource}";

    private static bool IsInEveryNamespace(SavedObject item) => (item.Resource, item.Place.Name)
        is (ResourceWords.Namespaces or "events", _) or (ResourceWords.Accounts, "default")
        or (ResourceWords.ConfigMaps, "kube-root-ca.crt" or "openshift-service-ca.crt");

    /// <summary>The path of a claim's volume, or of a custom resource's definition.</summary>
    public static string? NeededBy(SavedObject item) =>
        item.Resource == ResourceWords.Claims && item.Read()["spec"]["volumeName"].Text is { Length: > 0 } volume
            ? $"{ResourceWords.Volumes}/{volume}"
            : DefinitionOf(item);

    // All keys are listed, so that resources are found which neither the table of kinds nor a definition names.
    private static async Task<List<string>> FindFoldersAsync(
        IStoreReader reader, string prefix, string space, long revision, CancellationToken cancellation)
    {
        List<string> folders = [];
        var span = KeySpan.Prefix(Encoding.UTF8.GetBytes($"{prefix}/"));
        await foreach (var stored in reader.ReadKeysAsync(span, revision, withValues: false, cancellation))
        {
            var key = Encoding.UTF8.GetString(stored.Key.Span);
            if (RegistryKey.TryParse(key, prefix, out var place) && place.Namespace == space
                && key[..^place.Name.Length] is var folder && folders.LastOrDefault() != folder)
            {
                folders.Add(folder);
            }
        }

        return folders;
    }
}

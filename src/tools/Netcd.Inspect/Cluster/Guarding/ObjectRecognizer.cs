using System.Text;
using System.Text.Unicode;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Guarding;

/// <summary>Tells the objects of an API server from the values of other programs, under any prefix.</summary>
internal sealed class ObjectRecognizer(IStoreReader target, Func<KindTable> kinds, EncryptionConfig? config)
{
    private const int PrefixDepthMax = 3;

    private readonly Dictionary<string, bool> _isRegistry = new(StringComparer.Ordinal);
    private readonly Dictionary<string, bool> _hasSystemNamespace = new(StringComparer.Ordinal);

    /// <summary>Loading the table takes a while, and other values do not need it.</summary>
    public KindTable Kinds => field ??= kinds();

    /// <summary>Returns the object in a key; null unless an API server wrote it.</summary>
    public async ValueTask<SavedObject?> IdentifyAsync(StoredKey key, CancellationToken cancellation)
    {
        var hasMagic = key.Value.Span.StartsWith("k8s\0"u8) || key.Value.Span.StartsWith("k8s:enc:"u8);
        if (!key.Key.Span.StartsWith("/"u8) || !Utf8.IsValid(key.Key.Span)
            || !(hasMagic || key.Value.Span is [0xd9, 0xd9, 0xf7, ..]
                || (key.Value.Span is [(byte)'{', ..] && key.Value.Span.IndexOf("\"apiVersion\""u8) > 0)))
        {
            return null;
        }

        // A page of values would stay in memory with this one.
        key = key with { Key = key.Key.ToArray(), Value = key.Value.ToArray() };
        key = config?.Decrypt(key) ?? key;
        var header = ObjectReader.ReadHeader(key.Readable, Kinds);
        var text = Encoding.UTF8.GetString(key.Key.Span);
        var names = text.Split('/');
        for (var depth = 2; depth <= Math.Min(PrefixDepthMax + 1, names.Length); depth++)
        {
            // Other programs store manifests as JSON too, but not with an ID and under such a key.
            var prefix = string.Join('/', names[..depth]);
            if (RegistryKey.TryParse(text, prefix, out var place) && (header is { Name.Length: > 0 }
                ? header.Namespace == place.Namespace
                    && (place.Group is "" || header.ApiVersion.StartsWith($"{place.Group}/", StringComparison.Ordinal))
                    && (hasMagic || (header.Uid.Length > 0 && header.Name == place.Name))
                : hasMagic && !await HasSystemNamespaceAsync($"{prefix}/{names[depth]}", cancellation))
                && (hasMagic || await IsRegistryAsync(prefix, cancellation)))
            {
                return new SavedObject(key, prefix, place, Kinds);
            }
        }

        return null;
    }

    // The last folder of a prefix can look like a resource or a group, and an encrypted value does not say which it is.
    private async Task<bool> HasSystemNamespaceAsync(string prefix, CancellationToken cancellation)
    {
        if (!_hasSystemNamespace.TryGetValue(prefix, out var has))
        {
            var key = Encoding.UTF8.GetBytes($"{prefix}/{ResourceWords.Namespaces}/kube-system");
            try
            {
                has = await target.FindAsync(key, 0, cancellation) is not null;
            }
            catch (StoreReadException problem) when (problem.IsDenied)
            {
                has = false;
            }

            _hasSystemNamespace[prefix] = has;
        }

        return has;
    }

    // Calico writes its own keys like an API server, but has no namespaces beside them.
    private async Task<bool> IsRegistryAsync(string prefix, CancellationToken cancellation)
    {
        if (prefix is RegistryPrefix.Usual or RegistryPrefix.FirstOfOpenShift or RegistryPrefix.SecondOfOpenShift)
        {
            return true;
        }

        if (!_isRegistry.TryGetValue(prefix, out var isRegistry))
        {
            var span = KeySpan.Prefix(Encoding.UTF8.GetBytes($"{prefix}/{ResourceWords.Namespaces}/"));
            try
            {
                isRegistry = await target.ReadKeysAsync(span, 0, withValues: false, cancellation)
                    .AnyAsync(cancellation);
            }
            catch (StoreReadException problem) when (problem.IsDenied)
            {
                // The plan warns that it cannot check.
                isRegistry = true;
            }

            _isRegistry[prefix] = isRegistry;
        }

        return isRegistry;
    }
}

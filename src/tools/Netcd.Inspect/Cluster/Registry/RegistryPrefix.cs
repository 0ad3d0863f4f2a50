using System.Text;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Registry;

/// <summary>Finds the API server's --etcd-prefix.</summary>
internal static class RegistryPrefix
{
    public const string Usual = RegistryKey.DefaultPrefix;

    // OpenShift keeps the objects of Kubernetes below the first prefix, and those of its own API servers below the
    // second.
    public const string FirstOfOpenShift = "/kubernetes.io";
    public const string SecondOfOpenShift = "/openshift.io";

    // Other users of the store may have many top-level folders.
    private const int FoldersMax = 100;

    private const int DepthMax = 3;

    /// <summary>Normalizes a prefix as the API server does: one slash before it, and none after it.</summary>
    public static string Normalize(string prefix) => "/" + prefix.Trim('/');

    /// <summary>Searches for a folder that contains namespaces. This reads only a few keys.</summary>
    public static async Task<string> FindAsync(IStoreReader reader, long revision, CancellationToken cancellation) =>
        await SearchAsync(reader, revision, cancellation) ?? throw new StoreReadException(
            $"no Kubernetes objects found in {reader.Name}: there is no key below {Usual}/. "
            + "If the API server has another --etcd-prefix, give it with --prefix.");

    /// <summary>Searches like <see cref="FindAsync"/>, but returns null if there is no such folder.</summary>
    public static async Task<string?> SearchAsync(IStoreReader reader, long revision, CancellationToken cancellation)
    {
        if (await FirstAsync(reader, KeySpan.Prefix(Bytes(Usual + "/")), revision, cancellation) is { } first)
        {
            // Clusters that share a store may have prefixes like /registry/staging.
            return await AboveAsync(reader, first, revision, cancellation) ?? Usual;
        }

        var end = Bytes("0");
        var start = Bytes("/");
        for (var folder = 0; folder < FoldersMax; folder++)
        {
            var key = await FirstAsync(reader, new KeySpan(start, end), revision, cancellation);
            if (key is null)
            {
                break;
            }

            if (await AboveAsync(reader, key, revision, cancellation) is { } prefix)
            {
                return prefix;
            }

            // The character after '/' is '0', so the search continues with the first key after the folder.
            var names = key.Split('/');
            start = Bytes(names.Length > 2 ? $"/{names[1]}0" : key + "\0");
        }

        return null;
    }

    // Returns the outermost folder of a key that contains namespaces.
    private static async Task<string?> AboveAsync(
        IStoreReader reader, string key, long revision, CancellationToken cancellation)
    {
        var names = key.Split('/');
        for (var depth = 2; depth <= Math.Min(DepthMax + 1, names.Length - 1); depth++)
        {
            var prefix = string.Join('/', names[..depth]);
            var namespaces = KeySpan.Prefix(Bytes($"{prefix}/namespaces/"));
            if (await FirstAsync(reader, namespaces, revision, cancellation) is not null)
            {
                return prefix;
            }
        }

        return null;
    }

    private static async Task<string?> FirstAsync(
        IStoreReader reader, KeySpan span, long revision, CancellationToken cancellation)
    {
        await foreach (var key in reader.ReadKeysAsync(span, revision, withValues: false, cancellation))
        {
            return Encoding.UTF8.GetString(key.Key.Span);
        }

        return null;
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}

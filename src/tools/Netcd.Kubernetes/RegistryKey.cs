namespace Netcd.Kubernetes;

/// <summary>Parses keys of an API server: <c>/registry/RESOURCE/NAMESPACE/NAME</c>, with some exceptions.</summary>
public static class RegistryKey
{
    /// <summary>The default of the API server's flag <c>--etcd-prefix</c>.</summary>
    public const string DefaultPrefix = "/registry";

    // Resources whose keys do not begin with their own name.
    private static readonly (string Place, string Resource)[] Irregular =
    [
        ("services/specs", "services"),
        ("services/endpoints", "endpoints"),
        ("minions", "nodes"),
        ("controllers", "replicationcontrollers"),
        ("ingress", "ingresses"),
        ("podsecuritypolicy", "podsecuritypolicies"),

        // OpenShift's, below its second prefix.
        ("oauth/accesstokens", "oauthaccesstokens"),
        ("oauth/authorizetokens", "oauthauthorizetokens"),
        ("oauth/clientauthorizations", "oauthclientauthorizations"),
        ("oauth/clients", "oauthclients"),
    ];

    /// <summary>
    /// Finds resource, namespace and name in a key. Returns false unless it is the key of an object under the prefix.
    /// </summary>
    public static bool TryParse(string key, string prefix, out RegistryPlace place)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(prefix);
        place = new RegistryPlace("", "", "", "");
        var root = $"/{prefix.Trim('/')}/";
        if (!key.StartsWith(root, StringComparison.Ordinal))
        {
            return false;
        }

        var path = key[root.Length..];
        var (resource, rest) = Cut(path);
        var group = "";
        if (Irregular.FirstOrDefault(one => IsUnder(path, one.Place)) is { Resource: not null } irregular)
        {
            (resource, rest) = (irregular.Resource, path[(irregular.Place.Length + 1)..]);
        }
        else if (resource.Contains('.', StringComparison.Ordinal))
        {
            group = resource;
            (resource, rest) = Cut(rest);
        }

        var parts = rest.Split('/');
        if (resource.Length == 0 || parts.Length > 2 || parts.Contains("", StringComparer.Ordinal))
        {
            return false;
        }

        place = new RegistryPlace(resource, group, parts.Length == 2 ? parts[0] : "", parts[^1]);
        return true;
    }

    /// <summary>Returns the path below the prefix at which the keys of a resource begin.</summary>
    /// <param name="resource">The resource, as <see cref="TryParse"/> names it.</param>
    /// <param name="group">The group in its keys; empty if they have none.</param>
    public static string FolderOf(string resource, string group) => string.IsNullOrEmpty(group)
        ? Array.Find(Irregular, one => one.Resource == resource).Place ?? resource
        : $"{group}/{resource}";

    private static bool IsUnder(string path, string place) =>
        path.Length > place.Length && path[place.Length] == '/' && path.StartsWith(place, StringComparison.Ordinal);

    private static (string First, string Others) Cut(string path)
    {
        var slash = path.IndexOf('/', StringComparison.Ordinal);
        return slash < 0 ? (path, "") : (path[..slash], path[(slash + 1)..]);
    }
}

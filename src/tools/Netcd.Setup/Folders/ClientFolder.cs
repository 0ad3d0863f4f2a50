namespace Netcd.Setup.Folders;

/// <summary>A client's folder in the cluster's folder, and the user that its certificate names.</summary>
public sealed record ClientFolder(string Path, string User)
{
    /// <summary>The administrator is etcd's user root, and so keeps all rights when auth is turned on.</summary>
    public static ClientFolder Admin { get; } = new(FolderNames.Admin, "root");

    /// <summary>
    /// Whether the certificate has the user as its common name. If not, it only opens the connection, and the client
    /// logs in with a password. With auth on, the JSON API accepts only that kind.
    /// </summary>
    public bool HasCommonName { get; init; } = true;

    /// <summary>The file that records the lack of a common name, even if the certificate is damaged.</summary>
    internal string Marker => $"{Path}/{FolderNames.NoCommonName}";

    internal static ClientFolder Of(string user) => new($"{FolderNames.Clients}/{user}", user);
}

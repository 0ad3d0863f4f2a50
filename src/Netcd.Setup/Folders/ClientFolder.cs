namespace Netcd.Setup.Folders;

/// <summary>A client's folder in the cluster's folder, and the user that its certificate names.</summary>
public sealed record ClientFolder(string Path, string User)
{
    /// <summary>The administrator is etcd's user root, and so keeps all rights when auth is turned on.</summary>
    public static ClientFolder Admin { get; } = new(FolderNames.Admin, "root");

    internal static ClientFolder Of(string user) => new($"{FolderNames.Clients}/{user}", user);
}

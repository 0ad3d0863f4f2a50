namespace Netcd.Setup.Folders;

/// <summary>The names in a cluster's folder; see docs/formats/cluster-folder.md.</summary>
public static class FolderNames
{
    public const string Authorities = "ca";
    public const string Plan = "ca/cluster.json";
    public const string Admin = "admin";
    public const string Clients = "clients";

    /// <summary>Has the data directories of a cluster that runs in the folder itself.</summary>
    public const string Data = "data";

    public const string Configuration = "etcd.yaml";
    public const string Unit = "etcd.service";
    public const string ServerPair = "server.pem";
    public const string PeerPair = "peer.pem";
    public const string ClientPair = "client.pem";
    public const string ClientTrust = "client-ca.crt";
    public const string PeerTrust = "peer-ca.crt";
    public const string Environment = "env";

    /// <summary>Exists in the folder of a client whose certificates have no common name.</summary>
    internal const string NoCommonName = "no-common-name";

    /// <summary>Exists while <c>init</c> writes, and lists the folders that it creates.</summary>
    internal const string Unfinished = ".init-unfinished";

    /// <summary>A command locks this file while it changes the folder.</summary>
    internal const string Lock = "ca/.lock";

    internal static string Authority(string side, int generation) => $"{Authorities}/{side}-{generation}.pem";
}

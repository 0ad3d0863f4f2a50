namespace Netcd.Server.Loops.Peers;

/// <summary>The versions that a member reports.</summary>
/// <param name="Server">Version of the program, e.g. <c>3.5.30</c>.</param>
/// <param name="Cluster">Version of the cluster, e.g. <c>3.5.0</c>; <c>not_decided</c> if there is none yet.</param>
/// <param name="Storage">Version of the data's schema, e.g. <c>3.6.0</c>; <c>unknown</c> if the data has none.</param>
public sealed record PeerVersions(string Server, string Cluster, string Storage = PeerVersions.UnknownStorage)
{
    public const string UndecidedCluster = "not_decided";
    public const string UnknownStorage = "unknown";
}

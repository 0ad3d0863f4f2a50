using System.Security.Cryptography;
using System.Text;
using Netcd.Setup.Folders;
using Netcd.Setup.Plans;
using Netcd.Tls.Files;

namespace Netcd.Setup.Issuing;

/// <summary>Makes the certificate files of members and clients in memory, with the CAs that the plan names.</summary>
/// <param name="plan">The cluster.</param>
/// <param name="read">Returns a CA's file by its path in the folder.</param>
/// <param name="now">The present time.</param>
/// <param name="validity">How long new certificates last.</param>
internal sealed class Issuer(ClusterPlan plan, Func<string, LoadedFile> read, DateTimeOffset now, TimeSpan validity)
{
    public const string ForClients = "client";
    public const string ForPeers = "peer";

    // A connection between two loopback addresses comes from the first address, whatever the member's own is.
    private static readonly HostName[] Loopback = [.. new[] { "localhost", "127.0.0.1", "::1" }.Select(HostName.Parse)];

    private readonly Dictionary<string, Authority> _authorities = new(StringComparer.Ordinal);

    /// <summary>Returns the files of the two CAs of a generation.</summary>
    public static FolderFile[] NewAuthorities(ClusterPlan plan, int generation, DateTimeOffset now) =>
    [
        .. new[] { ForClients, ForPeers }.Select(side => new FolderFile(
            FolderNames.Authority(side, generation), Authority.Create($"{plan.Token} {side} CA {generation}", now))),
    ];

    /// <summary>The common names have a space, so that they cannot be the name of a client, and so of a user.</summary>
    public FolderFile[] PairsOf(MemberHost member) =>
    [
        new(
            $"{member.Name}/{FolderNames.ServerPair}",
            Issue(ForClients, $"member {member.Name}", [member.Host, .. plan.ExtraHosts, .. Loopback])),
        new(
            $"{member.Name}/{FolderNames.PeerPair}",
            Issue(ForPeers, $"member {member.Name}", [member.Host, .. Loopback])),
    ];

    public FolderFile[] TrustOf(MemberHost member) =>
    [
        Trust($"{member.Name}/{FolderNames.ClientTrust}", ForClients),
        Trust($"{member.Name}/{FolderNames.PeerTrust}", ForPeers),
    ];

    public FolderFile PairOf(ClientFolder client) =>
        new($"{client.Path}/{FolderNames.ClientPair}", Issue(ForClients, client.User, []));

    public FolderFile TrustOf(ClientFolder client) => Trust($"{client.Path}/{FolderNames.ClientTrust}", ForClients);

    /// <exception cref="SetupException">The CA's file is missing or damaged.</exception>
    public Authority AuthorityOf(string side, int generation)
    {
        var path = FolderNames.Authority(side, generation);
        try
        {
            return _authorities.GetValueOrDefault(path) ?? (_authorities[path] = new Authority(read(path)));
        }
        catch (Exception problem) when (problem is CryptographicException or IOException)
        {
            throw new SetupException(
                $"the CA in {path} cannot be used: {problem.Message}. Put the file back from a copy", problem);
        }
    }

    public byte[] Issue(string side, string name, HostName[] hosts)
    {
        var authority = AuthorityOf(side, plan.SigningGeneration);
        if (authority.Certificate.NotAfter <= now)
        {
            throw new SetupException(
                $"the {side} CA expired on {authority.Certificate.NotAfter:yyyy-MM-dd}. "
                + "Replace it with etcdutl certs rotate-ca --all-steps");
        }

        try
        {
            return authority.Issue(name, hosts, now, validity);
        }
        catch (CryptographicException problem)
        {
            throw new SetupException($"cannot make a valid certificate for {name}: {problem.Message}", problem);
        }
    }

    private FolderFile Trust(string path, string side) => new(
        path,
        Encoding.ASCII.GetBytes(string.Concat(plan.Trusted.Select(one => AuthorityOf(side, one).PublicText))));
}

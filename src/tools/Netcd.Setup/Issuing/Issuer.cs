using System.Security.Cryptography;
using Netcd.Setup.Folders;
using Netcd.Setup.Plans;
using Netcd.Tls.Certificates;
using Netcd.Tls.Files;

namespace Netcd.Setup.Issuing;

/// <summary>Makes the certificate files of members and clients in memory, with the CAs that the plan names.</summary>
/// <param name="plan">The cluster.</param>
/// <param name="read">Returns a file by its path in the folder; null if it does not exist.</param>
/// <param name="now">The present time.</param>
/// <param name="validity">How long new certificates last.</param>
internal sealed class Issuer(ClusterPlan plan, Func<string, LoadedFile?> read, DateTimeOffset now, TimeSpan validity)
{
    public const string ForClients = "client";
    public const string ForPeers = "peer";

    // A connection between two loopback addresses comes from the first address, whatever the member's own is.
    private static readonly HostName[] Loopback = [.. new[] { "localhost", "127.0.0.1", "::1" }.Select(HostName.Parse)];

    private readonly Dictionary<string, Authority> _authorities = new(StringComparer.Ordinal);

    public DateTimeOffset ValidUntil =>
        new[] { now + validity, AuthorityOf(ForClients, plan.SigningGeneration).Certificate.NotAfter }.Min();

    /// <summary>Returns the files of the two CAs of a generation.</summary>
    public static FolderFile[] NewAuthorities(ClusterPlan plan, int generation, DateTimeOffset now) =>
    [
        .. new[] { ForClients, ForPeers }.Select(side => new FolderFile(
            FolderNames.Authority(side, generation), Authority.Create($"{plan.Token} {side} CA {generation}", now))),
    ];

    /// <summary>Returns new certificates with new keys.</summary>
    public FolderFile[] PairsOf(IEnumerable<MemberHost> members, IEnumerable<ClientFolder> clients) =>
    [
        .. members.SelectMany(PairsOf),
        .. clients.Select(one => new FolderFile(
            $"{one.Path}/{FolderNames.ClientPair}", Issue(ForClients, one.User, [], one.HasCommonName))),
    ];

    /// <summary>Returns the files of trusted CAs.</summary>
    public FolderFile[] TrustOf(IReadOnlyList<MemberHost> members, IEnumerable<ClientFolder> clients) =>
    [
        .. members.Select(one => Trust($"{one.Name}/{FolderNames.PeerTrust}", ForPeers)),
        .. members.Select(static one => one.Name).Concat(clients.Select(static one => one.Path))
            .Select(path => Trust($"{path}/{FolderNames.ClientTrust}", ForClients)),
    ];

    /// <summary>Returns the CAs that the operator has added to a file. Ours have the token in their names.</summary>
    public IEnumerable<Certificate> AddedTo(string path) =>
        CertificateFile.ReadAll(read(path)?.Contents).Select(CertificateFile.TryParse).OfType<Certificate>()
            .Where(one => !one.CommonName.StartsWith($"{plan.Token} ", StringComparison.Ordinal));

    /// <exception cref="SetupException">The CA's file is missing or damaged.</exception>
    public Authority AuthorityOf(string side, int generation)
    {
        var path = FolderNames.Authority(side, generation);
        try
        {
            return _authorities.GetValueOrDefault(path)
                ?? (_authorities[path] = new Authority(read(path) ?? throw new IOException("it is missing")));
        }
        catch (Exception problem) when (problem is CryptographicException or IOException)
        {
            throw new SetupException(
                $"the CA in {path} cannot be used: {problem.Message}. Put the file back from a copy", problem);
        }
    }

    public byte[] Issue(string side, string name, HostName[] hosts, bool hasCommonName = true)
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
            return authority.Issue(name, hosts, now, validity, hasCommonName);
        }
        catch (CryptographicException problem)
        {
            throw new SetupException($"cannot make a valid certificate for {name}: {problem.Message}", problem);
        }
    }

    // The common name has a space, so that it cannot be the name of a client, and so of a user.
    private FolderFile[] PairsOf(MemberHost member) =>
    [
        new(
            $"{member.Name}/{FolderNames.ServerPair}",
            Issue(ForClients, $"member {member.Name}", [member.Host, .. plan.ExtraHosts, .. Loopback])),
        new(
            $"{member.Name}/{FolderNames.PeerPair}",
            Issue(ForPeers, $"member {member.Name}", [member.Host, .. plan.ExtraHosts, .. Loopback])),
    ];

    // CAs that the operator has added stay.
    private FolderFile Trust(string path, string side)
    {
        var foreign = AddedTo(path).Select(static one => one.Raw.ToArray());
        var all = plan.Trusted.Select(one => AuthorityOf(side, one).Certificate.Raw.ToArray()).Concat(foreign);
        return new(path, string.Concat(all.Select(static raw => PemEncoding.WriteString("CERTIFICATE", raw) + "\n")));
    }
}

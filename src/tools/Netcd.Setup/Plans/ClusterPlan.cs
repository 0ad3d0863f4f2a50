using Netcd.Base;

namespace Netcd.Setup.Plans;

/// <summary>What <c>etcdutl init</c> was told, and what later commands changed. All files follow from it.</summary>
public sealed record ClusterPlan
{
    public const int UsualClientPort = 2379;
    public const int UsualPeerPort = 2380;
    public const int UsualDays = 365;
    public const int DaysMax = 36500;

    // Far above the seven members that etcd recommends, and low enough for a quick answer.
    private const int MembersMax = 255;

    public required IReadOnlyList<MemberHost> Members { get; init; }

    /// <summary>Those replaced or removed in the folder since the last rotation. They may still be running.</summary>
    public IReadOnlyList<MemberHost> FormerMembers { get; init; } = [];

    /// <summary>How long new certificates last. Null if the folder does not record it.</summary>
    public int? Days { get; init; }

    public int ClientPort { get; init; } = UsualClientPort;

    public int PeerPort { get; init; } = UsualPeerPort;

    /// <summary>Further hosts in every member's certificates: load balancers, and sources of connections.</summary>
    public IReadOnlyList<HostName> ExtraHosts { get; init; } = [];

    /// <summary>The folder on each machine into which the member's folder is copied.</summary>
    public required string ConfigRoot { get; init; }

    /// <summary>The folder on each machine in which the member's data directory lies.</summary>
    public required string DataRoot { get; init; }

    /// <summary>Makes the cluster's ID differ from that of an earlier cluster on the same machines.</summary>
    public required string Token { get; init; }

    /// <summary>The number of the present CAs. A finished rotation raises it.</summary>
    public int Generation { get; init; } = 1;

    /// <summary>The last finished step of a rotation that is under way.</summary>
    public RotationStep Rotation { get; init; }

    public string InitialCluster => string.Join(',', Members.Select(one => $"{one.Name}={PeerUrl(one)}"));

    public string Endpoints => string.Join(',', Members.Select(ClientUrl));

    internal int SigningGeneration => Rotation >= RotationStep.Reissue ? Generation + 1 : Generation;

    /// <summary>The generations whose CAs everybody trusts.</summary>
    internal int[] Trusted => Rotation switch
    {
        RotationStep.None => [Generation],
        RotationStep.DropOld => [Generation + 1],
        _ => [Generation, Generation + 1],
    };

    public string ClientUrl(MemberHost member) => $"https://{member.Host.InUrl}:{ClientPort}";

    public string PeerUrl(MemberHost member) => $"https://{member.Host.InUrl}:{PeerPort}";

    public string ConfigFolder(MemberHost member) => Path.Join(ConfigRoot, member.Name);

    public string DataDirectory(MemberHost member) => Path.Join(DataRoot, member.Name);

    /// <exception cref="SetupException">Such a cluster could not run.</exception>
    internal void Check()
    {
        var sameName = Members.GroupBy(static one => one.Name, StringComparer.OrdinalIgnoreCase)
            .FirstOrDefault(static group => group.Count() > 1);
        var sameHost = Members.GroupBy(static one => one.Host.Text == "localhost" ? "127.0.0.1" : one.Host.Text)
            .FirstOrDefault(static group => group.Count() > 1);
        var problem = Members.Count is 0 or > MembersMax ? $"a cluster has from 1 to {MembersMax} members"
            : sameName is not null ? $"two members are named {sameName.Key}"
            : sameHost is not null
                ? $"{string.Join(" and ", sameHost.Select(static one => one.Name))} have the same host {sameHost.Key}, "
                    + "and so the same ports. To try a cluster on one member, use 127.0.0.1, 127.0.0.2 and so on"
            : Members.DistinctBy(static one => one.Host.IsLoopback).Count() > 1
                ? $"other machines cannot reach {Members.First(static one => one.Host.IsLoopback)}"
            : ClientPort is < 1 or > ushort.MaxValue || PeerPort is < 1 or > ushort.MaxValue
                ? $"a port is a number from 1 to {ushort.MaxValue}"
            : Days is < 1 or > DaysMax ? $"\"days\" is a number from 1 to {DaysMax}"
            : ClientPort == PeerPort ? "the client port and the peer port must differ"
            : PathProblem(ConfigRoot) ?? PathProblem(DataRoot)
                ?? (ConfigRoot.TrimEnd('/') == DataRoot.TrimEnd('/')
                    ? "the data needs another folder than the configuration, which later copies overwrite"
                    : null);
        if (problem is not null)
        {
            throw new SetupException(problem);
        }
    }

    // Members run on Linux. Only the folder itself may be on Windows.
    internal static string? PathProblem(string path, bool isLocal = false) =>
        !path.StartsWith('/') && !(isLocal && Path.IsPathFullyQualified(path))
            ? $"\"{VisibleText.Of(path)}\" is not an absolute path{(OperatingSystem.IsWindows() ? " of Linux" : "")}"
        : VisibleText.Of(path) != path ? $"the path \"{VisibleText.Of(path)}\" has characters that cannot be printed"
        : null;
}

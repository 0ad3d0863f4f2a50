using Netcd.Base;
using Netcd.Disk;
using Netcd.Setup.Folders;
using Netcd.Setup.Inheriting;
using Netcd.Setup.Issuing;
using Netcd.Setup.Plans;

namespace Netcd.Setup;

/// <summary>
/// The folder that <see cref="ClusterInit"/> wrote, locked against other commands. Each change makes and checks all
/// its files in memory first, and can be repeated after a crash.
/// </summary>
public sealed class ClusterFolder : IDisposable
{
    /// <summary>Names the folder. The administrator's <c>env</c> sets it.</summary>
    public const string Variable = "NETCD_CLUSTER_DIR";

    private readonly IDiskFile _lock;
    private readonly bool _recordsDays;

    /// <param name="disk">The disk.</param>
    /// <param name="root">The folder's absolute path.</param>
    /// <param name="now">The present time.</param>
    /// <param name="validity">How long new certificates last; null for the folder's own validity.</param>
    /// <exception cref="SetupException">It is no such folder, or another command uses it.</exception>
    public ClusterFolder(IDisk disk, string root, DateTimeOffset now, TimeSpan? validity)
    {
        (Files, Now) = (new FolderDisk(disk, root), now);
        if (Files.Has(FolderNames.Unfinished))
        {
            throw new SetupException($"etcdutl init has not finished writing {root}. Run it again");
        }

        if (!Files.Has(FolderNames.Plan))
        {
            throw new SetupException($"{root} is not a folder of etcdutl init: it has no {FolderNames.Plan}");
        }

        _lock = Files.Lock(FolderNames.Lock);
        try
        {
            Plan = PlanFile.Read(Files.PathOf(FolderNames.Plan), Files.Read(FolderNames.Plan).Contents);
            _recordsDays = Plan.Days is not null;
            var days = Plan.Days ?? IssuedValidity.DaysOf(Files, Plan);
            (Plan, Validity) = (Plan with { Days = days }, validity ?? TimeSpan.FromDays(days));
        }
        catch
        {
            _lock.Dispose();
            throw;
        }
    }

    public ClusterPlan Plan { get; private set; }

    public string Root => Files.Root;

    /// <summary>The administrator, and each client whose folder still has a certificate.</summary>
    public IReadOnlyList<ClientFolder> Clients =>
    [
        ClientFolder.Admin,
        .. Files.List(FolderNames.Clients).Select(ClientFolder.Of)
            .Where(client => Files.Has($"{client.Path}/{FolderNames.ClientPair}"))
            .Select(client => client with { HasCommonName = !Files.Has(client.Marker) }),
    ];

    /// <summary>When a certificate that is issued now expires.</summary>
    public DateTimeOffset ValidUntil => IssuerOf(Plan).ValidUntil;

    public TimeSpan Validity { get; }

    /// <summary>The edits that were carried over to the members and clients added through this object.</summary>
    public Inheritance Inherited { get; } = new();

    internal FolderDisk Files { get; }

    internal DateTimeOffset Now { get; }

    /// <summary>Gives members and clients new keys and certificates, with the same names and hosts.</summary>
    /// <param name="names">Their names, or those of their folders; none for all.</param>
    public (MemberHost[] Members, ClientFolder[] Clients) Renew(IReadOnlyList<string> names)
    {
        var known = Plan.Members.Select(static one => one.Name)
            .Concat(Clients.SelectMany(static one => new[] { one.Path, one.User })).ToList();
        if (names.Except(known).FirstOrDefault() is { } unknown)
        {
            throw new SetupException($"no member or client is named \"{VisibleText.Of(unknown)}\" in {Root}");
        }

        MemberHost[] members = [.. Plan.Members.Where(one => names.Count == 0 || names.Contains(one.Name))];
        ClientFolder[] clients =
            [.. Clients.Where(one => names.Count == 0 || names.Contains(one.User) || names.Contains(one.Path))];
        var issuer = IssuerOf(Plan);

        // The renewal replaces the certificates from which the validity was inferred.
        FolderFile[] record = _recordsDays ? [] : [new(FolderNames.Plan, PlanFile.Write(Plan))];
        Files.Write([.. record, .. issuer.TrustOf(members, clients), .. issuer.PairsOf(members, clients)]);
        return (members, clients);
    }

    public ClientFolder AddClient(string user, bool hasCommonName = true)
    {
        MemberHost.CheckName(user);
        var client = ClientFolder.Of(user) with { HasCommonName = hasCommonName };
        if (Clients.FirstOrDefault(one => one.Path == client.Path) is { } present)
        {
            throw new SetupException($"{Files.PathOf(client.Path)} has a certificate already. " + (present == client
                ? $"Renew it with etcdutl certs renew {user}"
                : "It is of the other kind: move that folder away, and run this command again"));
        }

        // The certificate is last, because it makes the client count.
        var issuer = IssuerOf(Plan);
        var settings = ConfigurationText.Client(Plan, Root, client);
        FolderFile[] marker = hasCommonName ? [] : [ConfigurationText.Marker(client)];
        var trust = new SharedTrust(Files, issuer, Inherited).Extend(
            issuer.TrustOf([], [client])[0],
            Plan.Members.Select(static one => one.Name),
            Clients.Select(static one => one.Path));
        FolderFile[] files = [trust, settings, .. marker, .. issuer.PairsOf([], [client])];
        if (hasCommonName && Files.Has(client.Marker))
        {
            // An interrupted command has left it, or the operator has deleted only the certificate.
            Files.Delete(client.Marker);
        }

        Files.Write(files);
        return client;
    }

    /// <summary>Writes the folder of a member that joins the running cluster.</summary>
    /// <param name="member">The new member.</param>
    /// <param name="replaced">The name of the member whose place it takes, which may be its own; null for none.</param>
    /// <param name="hasJoined">Whether it is in the cluster already, so that a folder of its name is its own.</param>
    public void AddMember(MemberHost member, string? replaced, bool hasJoined = false)
    {
        var present = Plan.Members.FirstOrDefault(one => one.Name == member.Name);
        var isComplete = Files.Has($"{member.Name}/{FolderNames.Configuration}");

        // The plan is written before the member's files, so a repeated command finds the member in it, and its
        // predecessor among the former members.
        var former = present == member ? Plan.FormerMembers.LastOrDefault(one => one.Name == replaced) : null;
        former = replaced == member.Name || Plan.Members.All(one => one.Name != replaced) ? former : null;
        var isRepeated = present == member && (!isComplete || hasJoined || former is not null);
        var predecessor = replaced is null ? null : isRepeated ? former : Find(replaced);
        var isTaken = present is not null || (!hasJoined && Files.IsTaken(member.Name));
        if (replaced != member.Name && !isRepeated && isTaken)
        {
            throw new SetupException(present is null
                ? $"{Files.PathOf(member.Name)} exists, but is no member's folder. Move it away, or use another name"
                : $"{present} is a member already. To give it a new machine or new keys, add --replace={member.Name}");
        }

        if (present is not null && present != member && new StartCommands(Plan, Root).IsInPlace)
        {
            throw new SetupException(
                $"{present} runs on the files in this folder, so its successor needs another name");
        }

        var plan = Plan with
        {
            Members = [.. Plan.Members.Where(one => one.Name != replaced && one.Name != member.Name), member],
            FormerMembers =
            [
                .. Plan.FormerMembers.Where(one => one.Name != member.Name || one == former)
                    .Union(Plan.Members.Where(one => one.Name == replaced && one != member)),
            ],
        };
        plan.Check();

        // A member that is joining, or has joined, keeps its configuration, which is the last of its files.
        var own = NewMemberFiles.Of(this, plan, member, predecessor, Inherited);

        // Until its successor has joined, the only member is the only way to the cluster. A repeated command no longer
        // lists that member, so the endpoints are written first, and then left alone.
        var reachable = plan.Members.Count > 1 ? plan : plan with { Members = [.. Plan.Members.Union(plan.Members)] };
        Files.Write(
        [
            .. reachable.Members.Count > 1 ? Endpoints(reachable) : [],
            new FolderFile(FolderNames.Plan, PlanFile.Write(plan)),
            .. isComplete && replaced != member.Name ? own[..^1] : own,
        ]);
        Plan = plan;
    }

    /// <summary>Stops issuing certificates for a member. Its folder stays.</summary>
    public void RemoveMember(string name)
    {
        var member = Find(name);
        var plan = Plan with
        {
            Members = [.. Plan.Members.Except([member])],
            FormerMembers = [.. Plan.FormerMembers, member],
        };
        plan.Check();
        Files.Write(Endpoints(plan));
        Save(plan);
    }

    /// <summary>Returns the member with this name and these peer URLs, if the folder has its configuration.</summary>
    public MemberHost? Match(string name, IReadOnlyList<string> peerUrls) => Plan.Members.FirstOrDefault(one =>
        one.Name == name && peerUrls.SequenceEqual([Plan.PeerUrl(one)])
        && Files.Has($"{name}/{FolderNames.Configuration}"));

    /// <summary>Lets a member join a running cluster that has exactly the listed members.</summary>
    public void SetInitialCluster(MemberHost member, string initialCluster) =>
        Files.Write([Edited(member, ConfigurationText.Joining(initialCluster))]);

    public void Dispose() => _lock.Dispose();

    internal Issuer IssuerOf(ClusterPlan plan) =>
        new(plan, path => Files.Has(path) ? Files.Read(path) : null, Now, Validity);

    internal void Save(ClusterPlan plan)
    {
        Files.Write([new FolderFile(FolderNames.Plan, PlanFile.Write(plan))]);
        Plan = plan;
    }

    private FolderFile Edited(MemberHost member, string[] lines)
    {
        var path = $"{member.Name}/{FolderNames.Configuration}";
        return new FolderFile(path, SettingLines.InYaml(Files.Read(path), lines));
    }

    private MemberHost Find(string name) => Plan.Members.FirstOrDefault(one => one.Name == name)
        ?? throw new SetupException(
            $"no member is named \"{VisibleText.Of(name)}\" in {Root}; it has {string.Join(", ", Plan.Members)}");

    private FolderFile[] Endpoints(ClusterPlan plan) =>
    [
        .. Clients.Select(static client => $"{client.Path}/{FolderNames.Environment}").Where(Files.Has).Select(path =>
            new FolderFile(path, SettingLines.InShell(Files.Read(path), ConfigurationText.Endpoints(plan)))),
    ];
}

using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Commands.Nodes;
using Netcd.Disk;
using Netcd.Doctor.Results;
using Netcd.Offline.Reading;
using Netcd.Setup.Nodes;

namespace Netcd.Utl.Commands.Nodes;

/// <summary>
/// Selects the member that a command of <c>node</c> is for. The IDs in its log decide. A member without a log has only
/// its peer URL.
/// </summary>
internal sealed class NodeTarget(Invocation invocation)
{
    public const string PeerUrls = MemberControl.PeerUrlsFlag;

    private const string Node = "node";

    private readonly string _cluster = ExpectFlags.Read(invocation, ExpectFlags.Cluster);
    private readonly string _member = ExpectFlags.Read(invocation, ExpectFlags.Member);
    private readonly string[] _urls = invocation.Text(PeerUrls).Split(',', StringSplitOptions.RemoveEmptyEntries);

    private bool IsNamed => _cluster != "" || _member != "" || invocation.Changed(PeerUrls);

    public static void AddFlags(FlagSet flags)
    {
        ExpectFlags.AddTo(flags);
        flags.String(PeerUrls, "", "The member's peer URLs. Without the IDs, only a member without a log has them");
        flags.String(Node, "", "The member's manifest or settings, if the machine has several");
    }

    /// <exception cref="ExitException">No member fits, or several do, or its layout is not recognized.</exception>
    public static NodeMember Select(Invocation invocation) => new NodeTarget(invocation).Select(static _ => false);

    /// <param name="invocation">The command.</param>
    /// <param name="isBegun">Whether an interrupted run has selected the member, whose IDs may differ by now.</param>
    public static NodeMember Select(Invocation invocation, Predicate<NodeMember> isBegun) =>
        new NodeTarget(invocation).Select(isBegun);

    public static StoredIdentity? IdentityOf(NodeMember member) =>
        StoredIdentity.Read(member.DataDirectory, member.WalDirectory);

    private static ExitException Refusal(string reason, IEnumerable<Remedy> choices) =>
        new(ExitCodes.Error, $"{new Doctor.Survivors.Objection($"{reason}. Nothing was changed.", [.. choices])}");

    private NodeMember Select(Predicate<NodeMember> isBegun)
    {
        var search = new NodeSearch(NodeFiles.OfMachine);
        var all = invocation.Changed(Node)
            ? [search.Read(Path.GetFullPath(SystemPath.Of(invocation.Text(Node))))]
            : IsNamed ? search.FindAll() : search.FindLikely();
        var fitting = all.Where(one => isBegun(one)).ToList() is [_, ..] begun
            ? begun
            : [.. all.Where(one => !IsNamed || Fits(one))];
        return fitting switch
        {
            [] when all.Count == 0 => throw Refusal(
                "found no member of kubeadm, Kubespray, k3s, RKE2 or etcd.service on this machine", []),
            [] => throw NoneFits(all),
            [{ IsInContainer: true }] => throw Refusal("this would end with the member's container. Use the node", []),
            [{ Doubt.Length: > 0 } only] => throw Refusal(
                $"the layout of the member in {only.Source} is not recognized, so do this by hand: {only.Doubt}", []),
            [var only] => only,
            _ => throw Refusal(
                "this machine has several such members",
                fitting.Select(one => new Remedy($"For {one}:", Again((Node, one.Source))))),
        };
    }

    private bool Fits(NodeMember member) => IdentityOf(member) switch
    {
        null => _urls.Any(member.HasPeerUrl),
        var (cluster, id) when _member != "" => id == _member && (_cluster is "" || cluster == _cluster),
        var (cluster, _) => cluster == _cluster && (_urls.Length == 0 || _urls.Any(member.HasPeerUrl)),
    };

    // A member that has lost its data may have founded another cluster at its address.
    private ExitException NoneFits(IReadOnlyList<NodeMember> all)
    {
        var found = all.Select(static one => (Member: one, Identity: IdentityOf(one))).ToList();
        var wanted = (_member is "" ? "a member" : $"member {_member}")
            + (_cluster != "" ? $" of cluster {_cluster}" : _member is "" ? " without a log" : "")
            + (_urls.Length > 0 ? $" at {_urls[0]}" : "");
        return Refusal(
            $"this command is for {wanted}, but this machine has "
            + Phrases.List(found.Select(static one =>
                $"{one.Member.Name} ({one.Identity?.ToString() ?? "without a log"}, in {one.Member.Source})")),
            from one in found
            where one.Identity is not null && _urls.Any(one.Member.HasPeerUrl)
            select new Remedy(
                $"{one.Member.Name} has that peer URL. Only if you are sure that {one.Identity} is meant, and serves "
                + "nobody else:",
                Again((ExpectFlags.Cluster, one.Identity!.ClusterId), (ExpectFlags.Member, one.Identity.MemberId))));
    }

    private string Again(params (string Flag, string Value)[] changed) => string.Join(
        ' ',
        invocation.Command.Flags.Shown.Where(flag => flag.IsChanged && !changed.Any(one => one.Flag == flag.Name))
            .Select(static flag => (Flag: flag.Name, Value: flag.Text)).Concat(changed)
            .Select(static one => ShellText.Quote($"--{one.Flag}={one.Value}")).Prepend(invocation.Command.Path));
}

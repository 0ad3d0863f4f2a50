using System.Collections.Immutable;
using System.Text.Json;
using Google.Protobuf;

namespace Netcd.Simulation.Model;

/// <summary>The members after one entry. Source: server/etcdserver/api/membership/cluster.go.</summary>
internal sealed record ModelMembers
{
    // raftpb.ConfChangeType
    private const ulong AddNode = 0;
    private const ulong RemoveNode = 1;
    private const ulong UpdateNode = 2;

    /// <summary>In the order of their ids.</summary>
    public ImmutableList<ModelMember> All { get; private init; } = [];

    public ImmutableHashSet<ulong> Removed { get; private init; } = [];

    /// <summary>The cluster version; empty until it is set.</summary>
    public string Version { get; init; } = "";

    public int Learners => All.Count(static member => !member.IsVoter);

    /// <summary>The part of the strict check that depends on the log alone.</summary>
    public bool MayAddVoter => Started(0) >= Quorum(Voters(0) + 1) || (Voters(0) == 1 && Started(0) == 1);

    /// <inheritdoc cref="MayAddVoter"/>
    public bool MayPromote => Started(0) + 1 >= Quorum(Voters(0) + 1);

    /// <inheritdoc cref="MayAddVoter"/>
    public bool MayRemove(ulong id) => Find(id) is { IsVoter: false } || Started(id) >= Quorum(Voters(id));

    public ModelMember? Find(ulong id)
    {
        foreach (var member in All)
        {
            if (member.Id == id)
            {
                return member;
            }
        }

        return null;
    }

    public ModelMembers Published(ulong id, string name) => Find(id) is { } member ? With(member with { Name = name }) : this;

    /// <summary>Applies a raftpb.ConfChange. A change that all members refuse changes nothing.</summary>
    public ModelMembers Apply(byte[] change)
    {
        var (type, id, context) = Parse(change);
        var known = Find(id);
        if (type == RemoveNode || id == 0)
        {
            return type != RemoveNode || known is null ? this : this with { All = All.Remove(known), Removed = Removed.Add(id) };
        }

        using var json = JsonDocument.Parse(context.Memory);
        var given = json.RootElement;
        if (given.TryGetProperty("isPromote", out _))
        {
            return known is { IsListedLearner: true } ? With(known with { IsVoter = true, IsListedLearner = false }) : this;
        }

        var url = given.GetProperty("peerURLs")[0].GetString() ?? "";
        var isListed = given.TryGetProperty("isLearner", out _);
        if (Removed.Contains(id) || (known is null) == (type == UpdateNode) || All.Exists(other => other.Id != id && other.PeerUrl == url))
        {
            return this;
        }

        if (known is null)
        {
            var name = given.TryGetProperty("name", out var text) ? text.GetString() ?? "" : "";
            return With(new ModelMember(id, url, name, type == AddNode, isListed));
        }

        // An update cannot make a learner a voter, or the other way round.
        return With(known with { PeerUrl = url, IsListedLearner = !known.IsVoter && (isListed || known.IsListedLearner) });
    }

    public override string ToString() => string.Join(", ", All.Select(static member =>
        $"{member.Id:x} {member.PeerUrl} \"{member.Name}\"{(member.IsVoter ? "" : " learns")}{(member.IsListedLearner ? " listed as learner" : "")}"));

    private static int Quorum(int voters) => (voters / 2) + 1;

    private static (ulong Type, ulong Id, ByteString Context) Parse(byte[] change)
    {
        var numbers = new ulong[4];
        var context = ByteString.Empty;
        using var input = new CodedInputStream(change);
        for (uint tag; (tag = input.ReadTag()) != 0;)
        {
            if (WireFormat.GetTagFieldNumber(tag) is < 4 and var field)
            {
                numbers[field] = input.ReadUInt64();
            }
            else
            {
                context = input.ReadBytes();
            }
        }

        return (numbers[2], numbers[3], context);
    }

    private int Voters(ulong except) => All.Count(member => member.IsVoter && member.Id != except);

    private int Started(ulong except) => All.Count(member => member.IsVoter && member.Id != except && member.Name.Length > 0);

    private ModelMembers With(ModelMember member) => this with
    {
        All = All.RemoveAll(other => other.Id == member.Id).Add(member).Sort(static (left, right) => left.Id.CompareTo(right.Id)),
    };
}

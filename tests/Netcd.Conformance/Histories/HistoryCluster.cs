using System.Globalization;
using Netcd.Base;
using Netcd.Client;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Histories;

/// <summary>The cluster of a history: its members, and the list of steps that created it.</summary>
/// <param name="folder">Its data directories are in sub-folders: the original, and one for each copy.</param>
/// <param name="newest">The minor number of the newest Go release that the history may use.</param>
internal sealed class HistoryCluster(string folder, int newest) : IAsyncDisposable
{
    /// <summary>The folder with the original data directories.</summary>
    public const string Original = "original";

    private readonly List<int> _ports = [];
    private readonly List<int> _freedPeerPorts = [];
    private int _named;

    public List<HistoryMember> Members { get; } = [];

    /// <summary>Descriptions of the steps so far.</summary>
    public List<string> Steps { get; } = [];

    /// <summary>The sub-folder whose data directories the members run on.</summary>
    public string Copy { get; set; } = Original;

    public int Newest => newest;

    /// <summary>The minor number of the cluster version. Histories without etcd 3.6 do not read it.</summary>
    public int Version { get; set; }

    /// <summary>Whether the cluster version, or the Go release of a member, is 3.6 or later.</summary>
    public bool HasNewerThanBase =>
        Version > Releases.Base || Members.Any(member => Releases.MinorOf(member.Kind) > Releases.Base);

    /// <summary>Whether members may still read entries of etcd 3.5 or older, at which etcd 3.7 panics.</summary>
    public bool HasVersion2Entries { get; set; }

    /// <summary>Whether netcd has run any member, including those that are gone.</summary>
    public bool HasRunNetcd { get; private set; }

    public bool IsAuthOn { get; private set; }

    public IEnumerable<HistoryMember> Running => Members.Where(member => member.IsRunning);

    public IEnumerable<HistoryMember> Startable => Members.Where(member => !member.IsUnstarted);

    public IEnumerable<HistoryMember> Voters => Members.Where(member => !member.IsLearner);

    public IEnumerable<HistoryMember> RunningVoters => Voters.Where(member => member.IsRunning);

    /// <summary>Whether a majority of the voters would be left if one more of them stopped.</summary>
    public bool CanLoseVoter => RunningVoters.Count() - 1 > Voters.Count() / 2;

    public string PathOf(string name) => Path.Combine(folder, name);

    public void Note(string text) => Steps.Add(text);

    /// <summary>Adds a member that the cluster does not have yet.</summary>
    public HistoryMember AddMember(ServerKind kind, string? name = null, int? peerPort = null)
    {
        name ??= string.Create(CultureInfo.InvariantCulture, $"m{++_named}");
        var member = new HistoryMember(name, kind, TakePort(), peerPort ?? TakePort());
        Members.Add(member);
        return member;
    }

    public int TakePort()
    {
        _ports.Add(FreePorts.Take());
        return _ports[^1];
    }

    /// <summary>Returns a port that was once used for a peer URL, if there is one, to use the URL again.</summary>
    public int? TakeFreedPeerPort(Prng random)
    {
        if (_freedPeerPorts.Count == 0)
        {
            return null;
        }

        var port = Pick(random, _freedPeerPorts);
        _freedPeerPorts.Remove(port);
        return port;
    }

    public void FreePeerPorts(IEnumerable<int> ports) => _freedPeerPorts.AddRange(ports);

    /// <summary>The flag <c>--initial-cluster</c> for a member that starts for the first time.</summary>
    public string InitialCluster() =>
        string.Join(',', Members.SelectMany(member => member.PeerUrls.Select(url => $"{member.Name}={url}")));

    /// <summary>Any running voter.</summary>
    public HistoryMember AnyVoter(Prng random) => Pick(random, RunningVoters);

    public static T Pick<T>(Prng random, IEnumerable<T> choices)
    {
        var list = choices.ToList();
        return list[random.Next(list.Count)];
    }

    /// <summary>
    /// Starts members at once. If one that netcd runs does not become ready, Go etcd tries the same data: if it starts,
    /// that is a difference. So is a start of etcd 3.6 or 3.7 that fails in a cluster in which netcd has run.
    /// </summary>
    public async Task StartAsync(IReadOnlyList<HistoryMember> members, params string[] flags)
    {
        foreach (var member in members)
        {
            HasRunNetcd |= member.Kind == ServerKind.Netcd;
            HasVersion2Entries |= Releases.MinorOf(member.Kind) <= Releases.Base;
            member.Launch(PathOf(Copy), flags);
        }

        try
        {
            await Task.WhenAll(members.Select(member => member.WaitReadyAsync()));
        }
        catch (InvalidOperationException problem) when (HasRunNetcd && HasNewerThanBase)
        {
            throw new DifferenceException($"a member does not start:\n{HistoryResult.Excerpt(problem.Message)}");
        }
        catch (InvalidOperationException problem) when (members.Any(member => member.Kind == ServerKind.Netcd))
        {
            await StartWithGoAsync(members, flags, problem.Message);
        }

        await Task.WhenAll(members.Select(member => member.SetAuthAsync(IsAuthOn)));
    }

    /// <summary>Asks each running member for its ID.</summary>
    public async Task ReadIdsAsync()
    {
        foreach (var member in Running)
        {
            member.Id = (await member.Client.Maintenance.StatusAsync()).Header.MemberId;
        }
    }

    /// <summary>Reads the members and their roles from the cluster, after a change without an answer.</summary>
    public async Task ReadMembersAsync()
    {
        var list = (await RunningVoters.First().Client.Cluster.MemberListAsync()).Members;
        foreach (var member in Members.ToList())
        {
            if (list.FirstOrDefault(one => one.ID == member.Id) is { } known)
            {
                member.IsLearner = member.HasDisputedRole ? member.IsLearner : known.IsLearner;
            }
            else
            {
                await DropAsync(member);
            }
        }
    }

    public async Task SetAuthAsync(bool isOn)
    {
        IsAuthOn = isOn;
        await Task.WhenAll(Members.Select(member => member.SetAuthAsync(isOn)));
    }

    /// <summary>Removes a member that the cluster has removed, and deletes its data.</summary>
    public async Task DropAsync(HistoryMember member)
    {
        await member.StopAsync(kills: true);
        Members.Remove(member);
        FreePeerPorts(member.PeerPorts);
        DeleteData(member);
    }

    public void DeleteData(HistoryMember member)
    {
        var data = Path.Combine(PathOf(Copy), member.Name);
        if (Directory.Exists(data))
        {
            Directory.Delete(data, recursive: true);
        }
    }

    /// <summary>Waits for a successful linearizable read. Returns why there is none, or null.</summary>
    public async Task<string?> FindIllnessAsync()
    {
        if (Members.FirstOrDefault(member => member.HasEnded) is { } ended)
        {
            return $"{ended} has ended";
        }

        if (!RunningVoters.Any())
        {
            return "no voter runs";
        }

        try
        {
            await RunningVoters.First().Client.Kv.GetAsync("health");
            return null;
        }
        catch (EtcdException problem)
        {
            // An alarm makes members reject reads, but the answer shows that the cluster has a leader.
            return problem.Is(EtcdErrors.Corrupt) ? null : problem.Description;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in Members)
        {
            await member.DisposeAsync();
        }

        _ports.ForEach(FreePorts.Return);
    }

    private async Task StartWithGoAsync(IReadOnlyList<HistoryMember> members, string[] flags, string problem)
    {
        var ours = members.Where(member => member.Kind == ServerKind.Netcd).ToList();
        foreach (var member in members)
        {
            await member.StopAsync(kills: false);
            member.Kind = ours.Contains(member) ? ServerKind.Go : member.Kind;
        }

        foreach (var member in members)
        {
            member.Launch(PathOf(Copy), flags);
        }

        await Task.WhenAll(members.Select(member => member.WaitReadyAsync()));
        throw new DifferenceException(
            $"netcd does not start as {string.Join(", ", ours.Select(member => member.Name))}, Go does:\n{HistoryResult.Excerpt(problem)}");
    }
}

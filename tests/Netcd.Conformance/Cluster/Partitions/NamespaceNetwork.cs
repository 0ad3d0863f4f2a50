using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Cluster.Partitions;

/// <summary>
/// A network namespace for each member, connected by a bridge on which the test has an address too. Rules in the
/// namespaces drop packets between members. The test itself can always reach every member. Disposing removes
/// everything.
/// </summary>
internal sealed class NamespaceNetwork : IClusterNetwork, IAsyncDisposable
{
    private const int Mask = 24;

    private static int _made;

    private readonly string _id;
    private readonly string _subnet;
    private readonly int _size;

    private NamespaceNetwork(int size)
    {
        var number = Interlocked.Increment(ref _made);
        _size = size;
        _id = $"nc{Environment.ProcessId % 100_000}x{number}";
        _subnet = $"10.{200 + (Environment.ProcessId % 50)}.{number % 256}";
    }

    /// <summary>The number of hosts.</summary>
    public int Size => _size;

    /// <summary>The address of the test.</summary>
    public string OwnAddress => $"{_subnet}.1";

    private string Bridge => $"{_id}b";

    public static async Task<NamespaceNetwork> CreateAsync(int size)
    {
        Needs.OwnNetwork();
        Needs.Programs("nft");
        var network = new NamespaceNetwork(size);
        try
        {
            await network.CreateAsync();
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    public string HostOf(int number) => $"{_subnet}.{number + 1}";

    public IReadOnlyList<string> RunnerOf(int number) => ["ip", "netns", "exec", NamespaceOf(number)];

    /// <summary>Drops all packets from one member to another. The opposite direction stays open.</summary>
    public Task CutOneWayAsync(int from, int to) => DropAsync(from, to, "drop");

    public async Task CutAsync(int one, int other)
    {
        await CutOneWayAsync(one, other);
        await CutOneWayAsync(other, one);
    }

    /// <summary>Drops all packets between two groups of members.</summary>
    public async Task SplitAsync(IReadOnlyCollection<int> group, IReadOnlyCollection<int> otherGroup)
    {
        foreach (var one in group)
        {
            foreach (var other in otherGroup)
            {
                await CutAsync(one, other);
            }
        }
    }

    /// <summary>Drops packets between members with this probability.</summary>
    public async Task LoseAsync(int percent)
    {
        for (var from = 1; from <= _size; from++)
        {
            for (var to = 1; to <= _size; to++)
            {
                if (from != to)
                {
                    await DropAsync(from, to, $"numgen random mod 100 < {percent} drop");
                }
            }
        }
    }

    /// <summary>
    /// Limits the rate at which a member receives data from the others. Data from the test is not limited.
    /// </summary>
    public async Task SlowDownAsync(int to, int kilobytesPerSecond)
    {
        foreach (var from in Enumerable.Range(1, _size).Where(number => number != to))
        {
            var space = NamespaceOf(from);
            await IpAsync($"netns exec {space} tc qdisc add dev eth0 root handle 1: htb");
            await IpAsync(
                $"netns exec {space} tc class add dev eth0 parent 1: classid 1:1 htb rate {kilobytesPerSecond}kbps");
            await NftAsync(
                from,
                "table inet slow { chain output { type filter hook output priority 0; "
                + $"ip daddr {HostOf(to)} meta priority set 0x10001; }}; }}");
        }
    }

    /// <summary>Removes all faults from the network.</summary>
    public async Task HealAsync()
    {
        for (var number = 1; number <= _size; number++)
        {
            // A table must exist before it can be deleted.
            await NftAsync(number, "flush chain inet cut input; table inet slow {}; delete table inet slow");
            await ProcessRunner.RunAsync("ip", ["netns", "exec", NamespaceOf(number), "tc", "qdisc", "del", "dev", "eth0", "root"]);
        }
    }

    /// <summary>Returns the bytes that all members have sent to each other, with the headers of the packets.</summary>
    public async Task<long> PeerBytesAsync() => (await Task.WhenAll(Enumerable.Range(1, _size).Select(async number =>
    {
        var rules = await ProcessRunner.RunAsync("ip", ["netns", "exec", NamespaceOf(number), "nft", "list chain inet cut output"]);
        return long.Parse(rules.Success.Split(" bytes ")[1].Split('\n')[0]);
    }))).Sum();

    public async ValueTask DisposeAsync()
    {
        for (var number = 1; number <= _size; number++)
        {
            await ProcessRunner.RunAsync("ip", ["netns", "del", NamespaceOf(number)]);
            await ProcessRunner.RunAsync("ip", ["link", "del", OuterOf(number)]);
        }

        await ProcessRunner.RunAsync("ip", ["link", "del", Bridge]);
    }

    private static async Task IpAsync(string arguments) =>
        _ = (await ProcessRunner.RunAsync("ip", arguments.Split(' '))).Success;

    private string NamespaceOf(int number) => $"{_id}m{number}";

    // Returns the name of the interface that connects a member to the bridge.
    private string OuterOf(int number) => $"{_id}v{number}";

    private async Task CreateAsync()
    {
        await IpAsync($"link add {Bridge} type bridge");
        await IpAsync($"addr add {OwnAddress}/{Mask} dev {Bridge}");
        await IpAsync($"link set {Bridge} up");
        for (var number = 1; number <= _size; number++)
        {
            var (space, outer) = (NamespaceOf(number), OuterOf(number));
            await IpAsync($"netns add {space}");
            await IpAsync($"link add {outer} type veth peer name eth0 netns {space}");
            await IpAsync($"link set {outer} master {Bridge} up");
            await IpAsync($"-n {space} addr add {HostOf(number)}/{Mask} dev eth0");
            await IpAsync($"-n {space} link set eth0 up");
            await IpAsync($"-n {space} link set lo up");
            await NftAsync(
                number,
                "table inet cut { chain input { type filter hook input priority 0; }; chain output { type filter hook output priority 0; "
                + $"oifname eth0 ip daddr != {OwnAddress} counter; }}; }}");
        }
    }

    private Task DropAsync(int from, int to, string verdict) =>
        NftAsync(to, $"add rule inet cut input ip saddr {HostOf(from)} {verdict}");

    private async Task NftAsync(int number, string rules) =>
        _ = (await ProcessRunner.RunAsync("ip", ["netns", "exec", NamespaceOf(number), "nft", "-f", "-"], rules + "\n")).Success;
}

using Netcd.Base;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients;

/// <summary>What a seed decides about its clients.</summary>
internal sealed class ClientPlan
{
    // The share of seeds that have an operation, and the limits of its weight.
    private static readonly (ClientAction Kind, int Percent, int Least, int Most)[] Choices =
    [
        (ClientAction.Put, 100, 100, 1000),
        (ClientAction.Delete, 75, 20, 500),
        (ClientAction.Recreate, 50, 10, 150),
        (ClientAction.Fill, 50, 3, 40),
        (ClientAction.Burst, 10, 2, 20),
        (ClientAction.Txn, 70, 30, 600),
        (ClientAction.NearQuota, 60, 20, 150),
        (ClientAction.Swap, 50, 20, 300),
        (ClientAction.WriteThenRead, 60, 20, 400),
        (ClientAction.Get, 90, 200, 3000),
        (ClientAction.List, 90, 100, 1500),
        (ClientAction.Pages, 50, 10, 200),
        (ClientAction.RangeStream, 40, 20, 300),
        (ClientAction.ReadTxn, 50, 50, 800),
        (ClientAction.Invalid, 20, 5, 30),
        (ClientAction.Compact, 75, 10, 300),
        (ClientAction.HoldLease, 45, 10, 200),
        (ClientAction.AskLease, 45, 20, 200),
        (ClientAction.Lock, 15, 20, 200),
        (ClientAction.Elect, 15, 20, 200),
        (ClientAction.Defragment, 35, 5, 80),
        (ClientAction.Hash, 35, 5, 50),
        (ClientAction.Status, 25, 10, 80),
        (ClientAction.Alarm, 25, 5, 50),
        (ClientAction.Backup, 15, 5, 30),
        (ClientAction.MoveLeader, 20, 5, 60),
        (ClientAction.Downgrade, 15, 20, 200),
        (ClientAction.ChangeMembers, 12, 10, 150),
        (ClientAction.ChangeUsers, 6, 50, 500),
        (ClientAction.Login, 60, 30, 300),
    ];

    private static readonly (Theme Theme, ClientAction[] Actions)[] Favored =
    [
        (Theme.CatchUp, [ClientAction.Put]),
        (Theme.Members, [ClientAction.ChangeMembers, ClientAction.WriteThenRead]),
        (Theme.Leases, [ClientAction.HoldLease, ClientAction.AskLease]),
        (Theme.Watches, [ClientAction.Put, ClientAction.Delete, ClientAction.Compact]),
        (Theme.History, [ClientAction.Recreate, ClientAction.Delete, ClientAction.Compact, ClientAction.Fill, ClientAction.List]),
        (Theme.Users, [ClientAction.ChangeUsers, ClientAction.Login]),
        (Theme.Load, [ClientAction.Burst]),
        (Theme.Upkeep, [ClientAction.Defragment]),
        (Theme.Downgrade, [ClientAction.Downgrade]),
        (Theme.Space, [ClientAction.Put, ClientAction.NearQuota, ClientAction.Backup, ClientAction.Compact, ClientAction.List]),
    ];

    private readonly (ClientAction Kind, int Weight)[] _weights;
    private readonly int _total;

    public ClientPlan(RunSetup setup, Prng prng)
    {
        // Half of the seeds with a theme do little else.
        var favored = Favored.Where(one => setup.Has(one.Theme)).SelectMany(static one => one.Actions).ToList();
        var thinning = favored.Count > 0 && prng.Percent(50) ? 3 : 1;
        var drawn = Choices.Where(choice => favored.Contains(choice.Kind) || choice.Percent == 100 || prng.Percent(choice.Percent / thinning))
            .Select(choice => (
                choice.Kind,
                Weight: favored.Contains(choice.Kind) ? prng.Wild(choice.Most / 2, choice.Most * 3) : prng.Wild(choice.Least, choice.Most)))
            .ToList();

        // As in etcd, no member can join during a downgrade. If the quorum needs it, nobody can cancel the downgrade either.
        if (drawn.Exists(static choice => choice.Kind == ClientAction.ChangeMembers))
        {
            drawn.RemoveAll(static choice => choice.Kind == ClientAction.Downgrade);
        }

        HasUsers = drawn.Exists(static choice => choice.Kind == ClientAction.ChangeUsers);
        _weights = [.. drawn.Where(choice => HasUsers || choice.Kind != ClientAction.Login)];
        _total = _weights.Sum(static choice => choice.Weight);
        Clients = prng.Wild(1, 12);
        Watchers = setup.Has(Theme.Watches) ? prng.Next(3, 6) : prng.Percent(60) ? prng.Wild(1, 4) : 0;
        Operations = prng.Wild(80, 800);
        Keys = prng.Percent(50) ? prng.Wild(1, 12) : prng.Wild(20, 300);
        KeyBytesMax = prng.Percent(3) ? prng.Wild(256, 200_000 / Keys + 256) : prng.Wild(4, 64);
        ValueBytesMax = prng.Percent(5) ? prng.Wild(16_000, 500_000)
            : prng.Percent(setup.Has(Theme.Space) ? 100 : setup.Has(Theme.Load) ? 60 : 25) ? prng.Wild(256, 16_000) : prng.Wild(4, 256);
        OddPercent = prng.Percent(15) ? prng.Wild(2, 30) : 0;
        SlowPercent = setup.Has(Theme.Watches) ? prng.Next(40, 100) : prng.Percent(65) ? prng.Wild(3, 80) : 0;
        ImpatientPercent = prng.Percent(65) ? prng.Wild(3, 90) : 0;
        RushPercent = prng.Pick([0, 50, 100, 100]);
        Polls = prng.Wild(150, 1600);
    }

    public int Clients { get; }

    /// <summary>The number of clients that watch.</summary>
    public int Watchers { get; }

    /// <summary>About how many operations all clients begin.</summary>
    public int Operations { get; }

    /// <summary>About how many reads the client makes that only reads.</summary>
    public int Polls { get; }

    public int Keys { get; }

    public int KeyBytesMax { get; }

    public int ValueBytesMax { get; }

    /// <summary>The share of requests in an unusual encoding.</summary>
    public int OddPercent { get; }

    /// <summary>The share of answers and streams that are read slowly.</summary>
    public int SlowPercent { get; }

    /// <summary>The share of calls whose client gives up after a while.</summary>
    public int ImpatientPercent { get; }

    /// <summary>The share of rare landmarks at which a client sends several requests to the member.</summary>
    public int RushPercent { get; }

    public bool HasUsers { get; }

    public bool Has(ClientAction kind) => Array.Exists(_weights, choice => choice.Kind == kind);

    /// <summary>Draws without the weights, which favors rare actions.</summary>
    public ClientAction Any(Prng prng) => prng.Pick(_weights).Kind;

    public ClientAction Next(Prng prng)
    {
        var left = prng.Next(_total);
        var at = 0;
        while ((left -= _weights[at].Weight) >= 0)
        {
            at++;
        }

        return _weights[at].Kind;
    }

    public override string ToString() =>
        $"{Clients} clients and {Watchers} that watch; {Keys} keys, values up to {ValueBytesMax} bytes; "
        + $"{OddPercent} % odd, {SlowPercent} % slow, {ImpatientPercent} % impatient; {Operations} of "
        + string.Join(", ", _weights.Select(static choice => $"{choice.Kind} {choice.Weight}"));
}

using Netcd.Base;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients;

/// <summary>What a seed decides about its clients.</summary>
internal sealed class ClientPlan
{
    // The share of seeds that have an operation, and the limits of its weight.
    private static readonly (OperationKind Kind, int Percent, int Least, int Most)[] Choices =
    [
        (OperationKind.Put, 100, 100, 1000),
        (OperationKind.Delete, 75, 20, 500),
        (OperationKind.Recreate, 50, 10, 150),
        (OperationKind.Fill, 50, 3, 40),
        (OperationKind.Txn, 70, 30, 600),
        (OperationKind.Swap, 50, 20, 300),
        (OperationKind.WriteThenRead, 60, 20, 400),
        (OperationKind.Get, 90, 200, 3000),
        (OperationKind.List, 90, 100, 1500),
        (OperationKind.Pages, 50, 10, 200),
        (OperationKind.RangeStream, 40, 20, 300),
        (OperationKind.ReadTxn, 50, 50, 800),
        (OperationKind.Invalid, 20, 5, 30),
        (OperationKind.Compact, 75, 10, 300),
        (OperationKind.HoldLease, 45, 10, 200),
        (OperationKind.AskLease, 45, 20, 200),
        (OperationKind.Lock, 15, 20, 200),
        (OperationKind.Elect, 15, 20, 200),
        (OperationKind.Defragment, 35, 5, 80),
        (OperationKind.Hash, 35, 5, 50),
        (OperationKind.Status, 25, 10, 80),
        (OperationKind.Alarm, 25, 5, 50),
        (OperationKind.Backup, 15, 5, 30),
        (OperationKind.MoveLeader, 20, 5, 60),
        (OperationKind.ChangeMembers, 25, 10, 150),
        (OperationKind.ChangeUsers, 18, 50, 500),
        (OperationKind.Login, 30, 10, 50),
    ];

    private readonly (OperationKind Kind, int Weight)[] _weights;
    private readonly int _total;

    public ClientPlan(Prng prng)
    {
        var drawn = Choices.Where(choice => prng.Percent(choice.Percent))
            .Select(choice => (choice.Kind, Weight: prng.Wild(choice.Least, choice.Most))).ToList();
        HasUsers = drawn.Exists(static choice => choice.Kind == OperationKind.ChangeUsers);
        _weights = [.. drawn.Where(choice => HasUsers || choice.Kind != OperationKind.Login)];
        _total = _weights.Sum(static choice => choice.Weight);
        Clients = prng.Wild(1, 12);
        Watchers = prng.Percent(75) ? prng.Wild(1, 5) : 0;
        Operations = prng.Wild(80, 1200);
        Keys = prng.Percent(50) ? prng.Wild(1, 12) : prng.Wild(12, 500);
        KeyBytesMax = prng.Percent(3) ? prng.Wild(256, 200_000 / Keys + 256) : prng.Wild(4, 64);
        ValueBytesMax = prng.Percent(6) ? prng.Wild(16_000, 500_000) : prng.Percent(30) ? prng.Wild(256, 16_000) : prng.Wild(4, 256);
        OddPercent = prng.Percent(15) ? prng.Wild(2, 30) : 0;
        SlowPercent = prng.Percent(65) ? prng.Wild(3, 80) : 0;
        ImpatientPercent = prng.Percent(65) ? prng.Wild(3, 90) : 0;
    }

    public int Clients { get; }

    /// <summary>The number of clients that watch.</summary>
    public int Watchers { get; }

    /// <summary>About how many operations all clients begin.</summary>
    public int Operations { get; }

    public int Keys { get; }

    public int KeyBytesMax { get; }

    public int ValueBytesMax { get; }

    /// <summary>The share of requests in an unusual encoding.</summary>
    public int OddPercent { get; }

    /// <summary>The share of answers and streams that are read slowly.</summary>
    public int SlowPercent { get; }

    /// <summary>The share of calls whose client gives up after a while.</summary>
    public int ImpatientPercent { get; }

    public bool HasUsers { get; }

    public bool Has(OperationKind kind) => Array.Exists(_weights, choice => choice.Kind == kind);

    public OperationKind Next(Prng prng)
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

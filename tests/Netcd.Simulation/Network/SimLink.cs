using Netcd.Base;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Network;

/// <summary>The way from one machine to another.</summary>
internal sealed class SimLink(World world, string name, TimeSpan latency)
{
    private const long FastBytesPerSecond = 1_000_000_000;

    private readonly List<Action> _held = [];
    private TimeSpan _addedLatency;
    private long _bytesPerSecond = FastBytesPerSecond;
    private TimeSpan _busyUntil;

    /// <summary>Whether no packet passes. TCP sends them again when the link is back.</summary>
    public bool IsCut { get; private set; }

    /// <summary>Whether new connections are reset at once.</summary>
    public bool IsResetting { get; private set; }

    /// <summary>How many of Raft's messages are lost, repeated and late.</summary>
    public (int Lost, int Repeated, int Late) Percents { get; private set; }

    /// <summary>Counts the reasons for which a leader may have to send entries this way again.</summary>
    public int Losses { get; set; }

    public override string ToString() => name;

    public void Disturb(FaultKind kind, Prng prng)
    {
        Losses++;
        IsCut |= kind == FaultKind.Partition;
        IsResetting |= kind == FaultKind.Reset;
        if (kind == FaultKind.SlowLink)
        {
            (_addedLatency, _bytesPerSecond) = (prng.WildTime(5, 700), prng.Wild(20_000L, 10_000_000));
        }
        else if (kind is FaultKind.OneWay or FaultKind.Messages)
        {
            Percents = kind == FaultKind.OneWay ? (100, 0, 0) : (prng.Wild(0, 50), prng.Wild(0, 40), prng.Wild(3, 80));
        }
    }

    public void Heal()
    {
        (IsCut, Percents, _addedLatency, _bytesPerSecond) = (false, default, default, FastBytesPerSecond);
        (_busyUntil, IsResetting) = (TimeSpan.Zero, false);
        foreach (var arrive in _held)
        {
            world.Outside.After(world.Scheduler.Prng.WildTime(1, 300), "packet", () => Arrive(arrive));
        }

        _held.Clear();
    }

    /// <summary>Sends a packet. Packets may overtake each other, so <paramref name="arrive"/> must keep the order.</summary>
    public void Send(int bytes, Action arrive)
    {
        _busyUntil = (_busyUntil > world.Now ? _busyUntil : world.Now)
            + TimeSpan.FromTicks(bytes * TimeSpan.TicksPerSecond / _bytesPerSecond);
        var delay = (latency + _addedLatency) * world.Scheduler.Prng.Next(100, 200) / 100;
        world.Outside.After(_busyUntil - world.Now + delay, "packet", () => Arrive(arrive));
    }

    private void Arrive(Action arrive)
    {
        if (IsCut)
        {
            _held.Add(arrive);
        }
        else
        {
            arrive();
        }
    }
}

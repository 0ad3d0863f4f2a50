namespace Netcd.TestKit;

/// <summary>Something that a process does at a simulated time: a step of a loop, a timer, a piece of work.</summary>
public abstract class SimEvent(SimProcess process, string name)
{
    public SimProcess Process => process;

    public string Name => name;

    /// <summary>Identifies the event's place in the queue; 0 if it has none. Other places of it are outdated.</summary>
    internal long Ticket { get; set; }

    internal abstract void Run();
}

namespace Netcd.Scheduling;

/// <summary>Work that proceeds in steps. Threads drive them in production, and a seed does in simulation.</summary>
public interface ILoop
{
    /// <summary>
    /// Does a bounded piece of work, and says when to call again. A step never waits for another loop's next step, and
    /// holds no lock when it returns. Two steps of one loop never run at once.
    /// </summary>
    NextStep Step();
}

namespace Netcd.Scheduling;

/// <summary>Calls the steps of one loop.</summary>
public interface ILoopDriver
{
    /// <summary>Whether the caller is inside a step of this loop. For assertions of ownership.</summary>
    bool IsCurrent { get; }

    /// <summary>Begins to call steps.</summary>
    void Start();

    /// <summary>Ends the loop's present idle time, or else its next one. Any thread may call it at any time.</summary>
    void Wake();

    /// <summary>
    /// Returns when the loop has ended, and skips its pauses until then. The loop must have been told to end. Returns
    /// at once if it never started. No step of this loop may call it.
    /// </summary>
    void Join();
}

namespace Netcd.Extensions.Hosting;

/// <summary>Work that only one of a program's instances does at a time.</summary>
public interface ILeaderWork
{
    /// <summary>
    /// Runs each time this instance wins the election. If it returns, the instance keeps the lead, so that no other
    /// repeats the work. If it throws, the error is logged, and the instance goes to the end of the queue.
    /// </summary>
    /// <param name="term">Lets writes prove that they come from the leader.</param>
    /// <param name="cancellationToken">Canceled when the host stops, or the lead is in doubt.</param>
    Task LeadAsync(LeaderTerm term, CancellationToken cancellationToken);
}

namespace Netcd.Client.Leases;

/// <summary>A lease with the objects that keep it alive. Guarded by the keeper's lock.</summary>
internal sealed class KeptLease(long id)
{
    public long Id { get; } = id;

    public List<LeaseKeepAlive> Holders { get; } = [];

    /// <summary>The timestamp at which the lease counts as lost if no further answer arrives.</summary>
    public long Deadline { get; set; }

    /// <summary>The timestamp of the next renewal. Only an answer postpones it.</summary>
    public long RenewAt { get; set; }

    /// <summary>
    /// The stream that carried the last request. If the stream breaks, the request is repeated on the next one.
    /// </summary>
    public object? AskedOn { get; set; }

    /// <summary>When the requests on that stream were sent that have no answer yet. The oldest comes first.</summary>
    public Queue<long> AskedAt { get; } = new();

    /// <summary>
    /// The timestamp from which the request may be repeated on the same stream if it was not answered.
    /// </summary>
    public long AskAgainAt { get; set; }

    /// <summary>The timestamp at which the stream counts as dead if no further answer arrives.</summary>
    public long StalledAt { get; set; }
}

using Netcd.Base.Metrics;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Loops;

/// <summary>
/// etcd_server_request_duration_seconds: the time of reads, and of other requests from their proposal until they are
/// applied. Thread safe. Upstream: server/etcdserver/v3_server.go.
/// </summary>
public sealed class RequestTimes
{
    // A transaction that only reads takes the place of the kind that no request has.
    private const InternalRequestKind ReadOnlyTxn = InternalRequestKind.None;

    private static readonly InternalRequestKind[] Kinds = Enum.GetValues<InternalRequestKind>();

    private readonly Histogram?[] _seconds = new Histogram?[2 * Kinds.Length];

    /// <summary>The series that have observations, with etcd's names for their types.</summary>
    public IEnumerable<(string Type, bool Succeeded, Histogram Seconds)> Series
    {
        get
        {
            foreach (var kind in Kinds)
            {
                foreach (var succeeded in (bool[])[false, true])
                {
                    if (Volatile.Read(ref SlotOf(kind, succeeded)) is { } seconds)
                    {
                        yield return (NameOf(kind), succeeded, seconds);
                    }
                }
            }
        }
    }

    /// <summary>Notes a range.</summary>
    public void Range(bool succeeded, TimeSpan took) => Observe(InternalRequestKind.Range, succeeded, took);

    /// <summary>Notes a transaction that only reads.</summary>
    public void ReadOnlyTransaction(bool succeeded, TimeSpan took) => Observe(ReadOnlyTxn, succeeded, took);

    /// <summary>Notes a proposal. As in etcd, one that was applied is a success, whatever its result.</summary>
    internal void Proposal(InternalRequestKind kind, bool isApplied, TimeSpan took)
    {
        // etcd does not count changes of members.
        if (kind is not (InternalRequestKind.None or InternalRequestKind.V2))
        {
            Observe(kind, isApplied, took);
        }
    }

    private static string NameOf(InternalRequestKind kind) => kind switch
    {
        ReadOnlyTxn => "ReadonlyTxn",
        InternalRequestKind.ClusterMemberAttributesSet => "ClusterMemberAttrSet",
        _ => kind.ToString(),
    };

    private void Observe(InternalRequestKind kind, bool succeeded, TimeSpan took) => LazyInitializer
        .EnsureInitialized(ref SlotOf(kind, succeeded), static () => new Histogram(Histogram.Exponential(0.001, 2, 14)))
        .Observe(took.TotalSeconds);

    // The frequent kinds come first, so the search is short.
    private ref Histogram? SlotOf(InternalRequestKind kind, bool succeeded)
    {
        var place = 0;
        while (Kinds[place] != kind)
        {
            place++;
        }

        return ref _seconds[(2 * place) + (succeeded ? 1 : 0)];
    }
}

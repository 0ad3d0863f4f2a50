using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Simulation.Model;

/// <summary>A sorted answer. etcd's sort is not stable, so records that compare as equal may come in any order.</summary>
/// <param name="Request">The request.</param>
/// <param name="Response">The model's answer.</param>
/// <param name="Sorted">All records before the limit was applied, with their values.</param>
internal sealed record TiedOrder(RangeRequest Request, RangeResponse Response, List<KeyValue> Sorted)
{
    public static int Order(RangeRequest.Types.SortTarget target, KeyValue left, KeyValue right) => target switch
    {
        RangeRequest.Types.SortTarget.Version => left.Version.CompareTo(right.Version),
        RangeRequest.Types.SortTarget.Create => left.CreateRevision.CompareTo(right.CreateRevision),
        RangeRequest.Types.SortTarget.Mod => left.ModRevision.CompareTo(right.ModRevision),
        RangeRequest.Types.SortTarget.Value => ModelRange.Order(left.Value, right.Value),
        _ => ModelRange.Order(left.Key, right.Key),
    };

    /// <summary>Gives the model's answer the order of another one, as far as only ties differ.</summary>
    public void Follow(RangeResponse other)
    {
        var unused = Sorted.ToDictionary(static record => record.Key);
        for (var i = 0; i < Math.Min(other.Kvs.Count, Response.Kvs.Count); i++)
        {
            var isTie = unused.Remove(other.Kvs[i].Key, out var record) && Order(Request.SortTarget, record, Sorted[i]) == 0;

            // An empty record equals none that a member may send.
            Response.Kvs[i] = isTie && record is not null ? KeyEvaluator.Shown(Request, record) : new KeyValue();
        }
    }
}

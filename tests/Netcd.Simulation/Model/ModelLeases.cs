using Netcd.Proto.EtcdServer;

namespace Netcd.Simulation.Model;

/// <summary>All leases that there have ever been. Source: server/lease/lessor.go.</summary>
internal sealed class ModelLeases
{
    private const long TtlSecondsMin = 2;
    private const long TtlSecondsMax = 9_000_000_000;

    private readonly List<ModelLease> _all = [];
    private readonly Dictionary<long, ModelLease> _live = [];

    /// <summary>In the order of their grants.</summary>
    public IReadOnlyList<ModelLease> All => _all;

    public ModelLease? Live(long id) => _live.GetValueOrDefault(id);

    public ModelLease? Within(long id, int first, int last) => _all.FindLast(lease => lease.Id == id && lease.ExistsWithin(first, last));

    public IEnumerable<ModelLease> At(int index) => _all.Where(lease => lease.ExistsWithin(index, index));

    public ModelAnswer Grant(LeaseGrantRequest request, int index)
    {
        var lease = new ModelLease(request.ID, Math.Max(request.TTL, TtlSecondsMin), index);
        if (request.TTL > TtlSecondsMax || !_live.TryAdd(lease.Id, lease))
        {
            return new ModelAnswer(request.TTL > TtlSecondsMax ? ModelErrors.TtlTooLarge : ModelErrors.LeaseExists);
        }

        _all.Add(lease);
        return ModelAnswer.Of(new LeaseGrantResponse { ID = lease.Id, TTL = lease.TtlSeconds });
    }

    public ModelAnswer Revoke(long id, int index, ModelKeys keys)
    {
        if (!_live.Remove(id, out var lease))
        {
            return new ModelAnswer(ModelErrors.LeaseNotFound);
        }

        lease.RevokedAt = index;
        keys.OfLease(id, keys.Revision).ForEach(record => keys.Delete(record.Key));
        keys.EndWrite();
        return ModelAnswer.Of(new LeaseRevokeResponse());
    }
}

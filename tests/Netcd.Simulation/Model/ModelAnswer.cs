using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Simulation.Model;

/// <summary>What etcd answers: an error, or a response without its header.</summary>
internal sealed record ModelAnswer(Status Status, IMessage? Response = null, List<TiedOrder>? Ties = null)
{
    public static ModelAnswer Of(IMessage response) => new(Status.OK, response);

    /// <summary>Compares with a response without its header, and allows for the orders that etcd leaves open.</summary>
    public bool Matches(IMessage actual)
    {
        if (Response is AlarmResponse expected && actual is AlarmResponse alarms)
        {
            return expected.Alarms.Count == alarms.Alarms.Count && expected.Alarms.All(alarms.Alarms.Contains);
        }

        FollowTies(Response, actual);
        return actual.Equals(Response);
    }

    private void FollowTies(IMessage? expected, IMessage? actual)
    {
        if (expected is RangeResponse range && actual is RangeResponse other)
        {
            Ties?.Find(tie => ReferenceEquals(tie.Response, range))?.Follow(other);
        }
        else if (expected is TxnResponse txn && actual is TxnResponse given)
        {
            foreach (var (left, right) in txn.Responses.Zip(given.Responses))
            {
                FollowTies(left.ResponseRange, right.ResponseRange);
                FollowTies(left.ResponseTxn, right.ResponseTxn);
            }
        }
    }
}

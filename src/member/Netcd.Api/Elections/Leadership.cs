using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Inner;
using Netcd.Api.Locks;
using Netcd.Proto.Election;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Elections;

/// <summary>
/// A lease's candidate key in an election. It belongs to the candidate as long as it has not been created again.
/// </summary>
internal sealed record Leadership(InnerCaller Caller, ByteString Key, long CreateRevision, long Lease)
{
    /// <summary>Returns the candidate key in a request. A request without a lease gets a new one.</summary>
    /// <exception cref="InnerCallException">The request contains no leader key.</exception>
    public static async Task<Leadership> OfAsync(InnerCaller caller, LeaderKey? leader)
    {
        var named = leader ?? throw new InnerCallException(ErrorTable.ElectionLeaderMissing);
        var lease = await KeyLine.Of(caller, named.Name).SessionAsync(named.Lease);
        return new Leadership(caller, named.Key, named.Rev, lease);
    }

    /// <exception cref="InnerCallException">The key was deleted, or belongs to another candidate.</exception>
    public async Task<ResponseHeader> ProclaimAsync(ByteString value, CancellationToken abandoned = default)
    {
        var request = new TxnRequest
        {
            Compare = { KeyCompare.CreatedAt(Key, CreateRevision) },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = Key, Value = value, Lease = Lease } } },
        };
        var answer = await Caller.TxnAsync(request, abandoned);
        return answer.Succeeded ? answer.Header : throw new InnerCallException(ErrorTable.ElectionNotLeader);
    }

    /// <summary>Deletes the key if it still belongs to the candidate.</summary>
    public async Task<ResponseHeader> ResignAsync()
    {
        var answer = await Caller.TxnAsync(new TxnRequest
        {
            Compare = { KeyCompare.CreatedAt(Key, CreateRevision) },
            Success = { new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Key } } },
        });
        return answer.Header;
    }
}

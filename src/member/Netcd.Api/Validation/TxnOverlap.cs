using Netcd.Api.Errors;
using Netcd.Grpc;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Validation;

/// <summary>
/// Rejects a transaction if one of its branches puts a key twice, or puts a key that a delete in the same branch
/// covers (checkIntervals in server/etcdserver/api/v3rpc/key.go). Overlapping deletes are allowed. So are puts of the
/// same key in both branches of a nested transaction, because only one of them runs.
/// </summary>
/// <remarks>
/// Like etcd, it visits a list's deletes, then its nested transactions, then its puts. Each operation claims its keys,
/// and a put fails if its key is claimed. While the second branch of a nested transaction is visited, the claims of
/// the first are lifted. The shorter branch is the first, so a claim is lifted at most once for each bit of the length.
/// <para>
/// The two branches of the request itself are never compared with each other. Up to 128 plain puts pass at once if the
/// hashes of their keys differ.
/// </para>
/// </remarks>
internal sealed class TxnOverlap
{
    // The default of --max-txn-ops.
    private const int HashedOperationsMax = 128;

    private readonly PutKeys _keys;
    private readonly List<(int From, int To)> _claims = [];

    private TxnOverlap(PutKeys keys) => _keys = keys;

    public static Status? Check(in TxnRequestView request) => Check(request, out _);

    /// <param name="request">The transaction.</param>
    /// <param name="steps">The work that the check took, as in <see cref="PutKeys.Steps"/>.</param>
    public static Status? Check(in TxnRequestView request, out long steps)
    {
        steps = 0;
        return IsFine(request.Success, request.SuccessCount, ref steps)
            && IsFine(request.Failure, request.FailureCount, ref steps)
                ? null
                : ErrorTable.DuplicateKey;
    }

    private static bool IsFine(RepeatedMessages branch, int count, ref long steps)
    {
        // The usual case.
        var first = branch;
        if (!first.MoveNext() || (count == 1 && RequestOpView.Parse(first.Current).Kind != RequestOpKind.Txn))
        {
            return true;
        }

        if (count <= HashedOperationsMax && OnlyPutsDistinctKeys(branch))
        {
            return true;
        }

        using var keys = new PutKeys(branch);
        var isFine = new TxnOverlap(keys).Visit(branch);
        steps += keys.Steps;
        return isFine;
    }

    // Spares a plain batch of puts the sorting of its keys. Equal hashes prove nothing, so the full check follows.
    private static bool OnlyPutsDistinctKeys(RepeatedMessages branch)
    {
        Span<int> hashes = stackalloc int[HashedOperationsMax];
        var count = 0;
        foreach (var message in branch)
        {
            var operation = RequestOpView.Parse(message);
            if (operation.Kind is RequestOpKind.Txn or RequestOpKind.DeleteRange)
            {
                return false;
            }

            if (operation.Kind == RequestOpKind.Put)
            {
                var hash = default(HashCode);
                hash.AddBytes(PutRequestView.Parse(operation.Message).Key);
                hashes[count] = hash.ToHashCode();
                if (hashes[..count].Contains(hashes[count]))
                {
                    return false;
                }

                count++;
            }
        }

        return true;
    }

    private bool Visit(RepeatedMessages operations)
    {
        foreach (var message in operations)
        {
            var operation = RequestOpView.Parse(message);
            if (operation.Kind == RequestOpKind.DeleteRange)
            {
                Claim(DeleteRangeRequestView.Parse(operation.Message));
            }
        }

        foreach (var message in operations)
        {
            var operation = RequestOpView.Parse(message);
            if (operation.Kind == RequestOpKind.Txn && !Visit(TxnRequestView.Parse(operation.Message)))
            {
                return false;
            }
        }

        foreach (var message in operations)
        {
            var operation = RequestOpView.Parse(message);
            if (operation.Kind == RequestOpKind.Put)
            {
                var rank = _keys.RankOf(PutRequestView.Parse(operation.Message).Key);
                if (_keys.IsClaimed(rank))
                {
                    return false;
                }

                Claim(rank, rank + 1);
            }
        }

        return true;
    }

    private bool Visit(in TxnRequestView nested)
    {
        var isThenFirst = nested.Success.Message.Length <= nested.Failure.Message.Length;
        var begin = _claims.Count;
        if (!Visit(nested.Branch(isThenFirst)))
        {
            return false;
        }

        var end = _claims.Count;
        Change(begin, end, -1);
        var isFine = Visit(nested.Branch(!isThenFirst));
        Change(begin, end, 1);
        return isFine;
    }

    // As in etcd's interval tree, an end of one zero byte is before the beginning, so that range is empty.
    private void Claim(in DeleteRangeRequestView delete)
    {
        var from = _keys.RankOf(delete.Key);
        var to = !delete.RangeEnd.IsEmpty ? _keys.RankOf(delete.RangeEnd)
            : _keys.IsAt(from, delete.Key) ? from + 1
            : from;
        Claim(from, to);
    }

    private void Claim(int from, int to)
    {
        if (from < to)
        {
            _claims.Add((from, to));
            _keys.Claim(from, to, 1);
        }
    }

    private void Change(int begin, int end, int change)
    {
        for (var i = begin; i < end; i++)
        {
            _keys.Claim(_claims[i].From, _claims[i].To, change);
        }
    }
}

using System.Buffers;
using Netcd.Base.Protobuf;

namespace Netcd.State.Machine.Requests;

/// <summary>
/// Makes all members decide alike on a transaction that writes, and reads at a revision. If that revision is compacted,
/// the transaction fails. But an etcd member that did not propose it leaves out the reads of its first level, and so
/// carries out the writes (removeNeedlessRangeReqs in server/etcdserver). It keeps nested reads, so each such read goes
/// into the log inside a transaction of its own.
/// </summary>
/// <remarks>
/// That transaction has no comparisons, the read as its success branch, and one empty operation as its failure branch.
/// No server accepts an empty operation from a client, so the applier recognizes it, and answers as for the bare read.
/// <code>
/// 22 length { 12 length { the RequestOp with the read } 1A 00 }
/// </code>
/// </remarks>
public static class NestedRead
{
    private const int SuccessField = 2;
    private const int FailureField = 3;

    // Three tags and three lengths.
    private const int HeadBytesMax = 18;

    private static ReadOnlySpan<byte> EmptyFailure => [0x1A, 0];

    /// <summary>Returns a TxnRequest in which all reads of the first level that name a revision are nested.</summary>
    public static byte[] WrapAll(ReadOnlySpan<byte> transaction)
    {
        var output = new ArrayBufferWriter<byte>();
        var reader = new ProtoReader(transaction);
        for (var start = 0; reader.TryReadTag(out var field, out var wireType); start = reader.Position)
        {
            if (field is not (SuccessField or FailureField))
            {
                reader.Skip(wireType);
            }
            else if (reader.ReadBytes(wireType) is var operation && NamesRevision(RequestOpView.Parse(operation)))
            {
                Wrap(output, field, operation);
                continue;
            }

            output.Write(transaction[start..reader.Position]);
        }

        return output.WrittenSpan.ToArray();
    }

    /// <summary>Replaces an operation that <see cref="WrapAll"/> has made by its read; false for any other.</summary>
    internal static bool TryUnwrap(ref RequestOpView operation)
    {
        if (operation.Kind != RequestOpKind.Txn || !operation.Message.EndsWith(EmptyFailure))
        {
            return false;
        }

        var inner = TxnRequestView.Parse(operation.Message);
        var (success, failure) = (inner.SuccessCount, inner.FailureCount);
        var reads = inner.Success;
        var marks = inner.Failure;
        if (inner.CompareCount != 0 || success != 1 || failure != 1 || !marks.MoveNext() || !marks.Current.IsEmpty
            || !reads.MoveNext() || RequestOpView.Parse(reads.Current) is not { Kind: RequestOpKind.Range } read)
        {
            return false;
        }

        operation = read;
        return true;
    }

    private static bool NamesRevision(in RequestOpView operation) =>
        operation.Kind == RequestOpKind.Range && RangeRequestView.Parse(operation.Message).Revision != 0;

    private static void Wrap(ArrayBufferWriter<byte> output, int field, ReadOnlySpan<byte> operation)
    {
        var inner = ProtoSize.Delimited(SuccessField, operation.Length) + EmptyFailure.Length;
        var writer = new ProtoWriter(output.GetSpan(HeadBytesMax + inner));
        writer.DelimitedHeader(field, ProtoSize.Delimited((int)RequestOpKind.Txn, inner));
        writer.DelimitedHeader((int)RequestOpKind.Txn, inner);
        writer.Delimited(SuccessField, operation);
        writer.Raw(EmptyFailure);
        output.Advance(writer.Position);
    }
}

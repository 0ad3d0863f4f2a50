using System.Runtime.InteropServices;
using Netcd.State.Machine.KeyValues;

namespace Netcd.Server.Loops;

/// <summary>
/// The result of applying one entry. <see cref="Body"/> is the applier's scratch buffer and valid only until
/// <see cref="IProposalWaiter.Applied"/> returns.
/// </summary>
/// <remarks>
/// The body is the encoded response message without its field 1, the header: each responder has its own, which the API
/// adds with <see cref="Revision"/>. A PutResponse's body is empty or <c>12 len KeyValue</c>, a DeleteRangeResponse's
/// is <c>10 deleted, 1A len KeyValue ...</c>, a TxnResponse's is <c>10 succeeded, 1A len ResponseOp ...</c> (nested
/// headers only have the revision), a LeaseGrantResponse's is <c>10 ID, 18 TTL</c>, an AlarmResponse's <c>12 len
/// AlarmMember ...</c>.
/// </remarks>
[StructLayout(LayoutKind.Auto)]
public readonly ref struct ApplyAnswer
{
    private ApplyAnswer(Refusal refusal, long revision, ReadOnlySpan<byte> body, LongBody? longBody = null)
    {
        Refusal = refusal;
        Revision = revision;
        Body = body;
        LongBody = longBody;
    }

    /// <summary><see cref="Refusal.None"/> if the request was carried out.</summary>
    public Refusal Refusal { get; }

    /// <summary>Revision for the response header: that of the operation, or 0 for the store's current one.</summary>
    public long Revision { get; }

    /// <summary>The response's fields after the header, unless they are long.</summary>
    public ReadOnlySpan<byte> Body { get; }

    /// <summary>
    /// The response's fields after the header if they are long, which only happens for transactions and deletions. The
    /// waiter takes ownership and must release it.
    /// </summary>
    public LongBody? LongBody { get; }

    public static ApplyAnswer Done(long revision, ReadOnlySpan<byte> body) => new(Refusal.None, revision, body);

    /// <summary>Takes a long body out of the writer. A short one stays in the writer's buffer.</summary>
    public static ApplyAnswer Done(long revision, BodyWriter body) =>
        body.IsLong ? new(Refusal.None, revision, [], body.TakeLong()) : Done(revision, body.Written);

    public static ApplyAnswer Refused(Refusal refusal) => new(refusal, 0, []);
}

using Netcd.Api.Errors;
using Netcd.Grpc;
using Netcd.Server;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;

namespace Netcd.Api.Access;

/// <summary>
/// Checks permissions to read. This happens here and not when a request is applied: before the read, and once more
/// after it if users or roles have changed in the meantime. Null means that the read is allowed. Upstream: doSerialize
/// in server/etcdserver/v3_server.go.
/// </summary>
internal sealed class ReadGate(IMember member)
{
    private static readonly Status OldRevision = ErrorTable.For(Refusal.AuthOldRevision);

    /// <param name="caller">The user who reads.</param>
    /// <param name="key">The first key.</param>
    /// <param name="rangeEnd">The end of the range, as in requests.</param>
    /// <param name="judged">The state that the decision is based on, for <see cref="CheckAgain"/>.</param>
    public Status? Check(
        in CallerIdentity caller, ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd, out AuthState judged)
    {
        judged = member.Auth;
        if (!judged.IsEnabled)
        {
            return null;
        }

        var known = caller.At(judged);
        return Answer(new Permissions(judged, member.Lessor, known).Read(key, rangeEnd), known, judged);
    }

    /// <inheritdoc cref="Check(in CallerIdentity, ReadOnlySpan{byte}, ReadOnlySpan{byte}, out AuthState)"/>
    public Status? Check(in CallerIdentity caller, in TxnRequestView txn, out AuthState judged)
    {
        judged = member.Auth;
        if (!judged.IsEnabled)
        {
            return null;
        }

        var known = caller.At(judged);
        return Answer(new Permissions(judged, member.Lessor, known).Txn(txn), known, judged);
    }

    public Status? CheckAgain(AuthState judged) =>
        judged.IsEnabled && member.Auth.Revision != judged.Revision ? OldRevision : null;

    // A token may contain an auth revision that this member has not reached yet.
    private static Status? Answer(Refusal refusal, in AuthCaller caller, AuthState judged) =>
        refusal != Refusal.None ? ErrorTable.For(refusal)
        : caller.IsPresent && caller.Revision != judged.Revision ? OldRevision
        : null;
}

using System.Buffers.Text;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Wire;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;
using Netcd.Store.Auth.Passwords;

namespace Netcd.Api.Auth;

/// <summary>
/// Auth.UserAdd and Auth.UserChangePassword. The password is hashed here, and only the hash is written to the log.
/// Upstream: server/etcdserver/v3_server.go.
/// </summary>
internal sealed class PasswordMethod(ApiContext api, Rpc rpc, MessageShape shape, InternalRequestKind kind)
    : ProposalMethod(api, rpc, shape, kind)
{
    private const int NameField = 1;
    private const int OptionsField = 3;

    private readonly bool _addsUser = rpc == Rpc.UserAdd;

    protected override CallStep Handle(
        in CallHead head, ReadOnlySpan<byte> message, ref ReplyWriter reply, CallTicket ticket)
    {
        var request = AuthRequestView.Parse(Kind, message);
        if (request.Name.Length > AuthStore.NameBytesMax)
        {
            return Refuse(ref reply, ErrorTable.For(Refusal.InvalidAuthManagement));
        }

        var isHashed = _addsUser
            ? !request.HasThird || !AuthRecord.DecodeOptions(request.Third, before: null).NoPassword
            : !request.Second.IsEmpty;
        if (isHashed && request.Second.Length > Bcrypt.PasswordBytesMax)
        {
            return Refuse(ref reply, ErrorTable.PasswordTooLong);
        }

        if (Admit(head, message, ticket, out var caller) is { } refusal)
        {
            return Refuse(ref reply, refusal);
        }

        if (!isHashed)
        {
            // A user without a password gets no hash, whatever the request contains. If a password is changed to an
            // empty one, a hash in the client's request is used as it is.
            return Propose(Encode(request, _addsUser ? [] : request.Third), caller, ticket);
        }

        if (IsTooNew)
        {
            return Refuse(ref reply, ErrorTable.NotCapable);
        }

        Hash(message.ToArray(), caller, ticket);
        return CallStep.Pending;
    }

    // A hash costs as much CPU time as thousands of other requests, so callers without permission are rejected before
    // it is computed. This member's state may be outdated, so the permission is checked again when the request is
    // applied.
    private void Hash(byte[] message, CallerIdentity caller, CallTicket ticket)
    {
        if (Api.Access.Callers.RequireRoot(caller) is null)
        {
            HashNow(message, caller, ticket);
            return;
        }

        Api.Member.ReadIndex(new ReadIndexCall(this, ticket, result =>
        {
            var refusal = result == Refusal.None
                ? Api.Access.Callers.RequireRoot(caller)
                : ErrorTable.For(result);
            if (refusal is null)
            {
                HashNow(message, caller, ticket);
            }
            else
            {
                Complete(ticket, Denied(message, caller, ticket, refusal));
            }
        }));
        AnswerBatch.Flush();
    }

    private void HashNow(byte[] message, CallerIdentity caller, CallTicket ticket)
    {
        var password = AuthRequestView.Parse(Kind, message).Second.ToArray();
        var sender = ticket.Owner.Sender;
        var isTaken = Api.Access.Passwords.TryHash(sender, password, error => Fail(ticket, error), hash =>
        {
            var encoded = new byte[Base64.GetMaxEncodedToUtf8Length(hash.Length)];
            Base64.EncodeToUtf8(hash, encoded, out _, out var length);
            Propose(Encode(AuthRequestView.Parse(Kind, message), encoded.AsSpan(0, length)), caller, ticket);
            Array.Clear(message);
        });
        if (!isTaken)
        {
            Complete(ticket, ErrorTable.For(Refusal.TooManyRequests));
            AnswerBatch.Flush();
        }
    }

    /// <summary>Encodes the request for the log, without the password.</summary>
    private byte[] Encode(in AuthRequestView request, ReadOnlySpan<byte> hash)
    {
        var hasOptions = _addsUser && request.HasThird;
        var hashField = _addsUser ? 4 : 3;
        var size = ProtoSize.Bytes(NameField, request.Name.Length)
            + (hasOptions ? ProtoSize.Delimited(OptionsField, request.Third.Length) : 0)
            + ProtoSize.Bytes(hashField, hash.Length);
        var encoded = new byte[size];
        var writer = new ProtoWriter(encoded);
        writer.Bytes(NameField, request.Name);
        if (hasOptions)
        {
            writer.Delimited(OptionsField, request.Third);
        }

        writer.Bytes(hashField, hash);
        return encoded;
    }
}

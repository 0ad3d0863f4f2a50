using System.Text.Unicode;
using Netcd.Api.Auth.Tokens;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Base.Protobuf;
using Netcd.Grpc;
using Netcd.Server.Loops;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;

namespace Netcd.Api.Auth;

/// <summary>
/// A login. The user is read in the current state, the password is checked on a worker thread, and then the login goes
/// through Raft, so that every member knows its token. If users or roles change in the meantime, it starts again.
/// Upstream: Authenticate in server/etcdserver/v3_server.go.
/// </summary>
internal sealed class LoginCall(
    ApiContext api, AuthenticateMethod method, CallTicket ticket, byte[] name, byte[] password)
    : IReadWaiter, IProposalWaiter
{
    private const int TokenField = 2;
    private const int SimpleTokenField = 3;

    private ulong _checkedRevision;
    private int _attempts;

    public void Start()
    {
        if (api.Member.TryReadIndexNow())
        {
            Check();
        }
        else
        {
            api.Member.ReadIndex(this);
        }
    }

    void IReadWaiter.Ready() => method.ContinueIn(api.ShortWork, ticket, Check);

    void IReadWaiter.Refused(Refusal refusal) => Finish(ErrorTable.For(refusal));

    void IProposalWaiter.Refused(Refusal refusal) => Finish(ErrorTable.For(refusal));

    void IProposalWaiter.Applied(in ApplyAnswer answer)
    {
        if (answer.Refusal != Refusal.None)
        {
            Finish(ErrorTable.For(answer.Refusal));
        }
        else if (api.Member.Auth.Revision != _checkedRevision)
        {
            // The token has not been sent to anybody.
            method.ContinueIn(api.ShortWork, ticket, Check);
        }
        else
        {
            Issue(TokenIn(answer.Body));
        }
    }

    private static byte[] TokenIn(ReadOnlySpan<byte> body)
    {
        var reader = new ProtoReader(body);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            if (field == TokenField)
            {
                return reader.ReadBytes(wireType).ToArray();
            }

            reader.Skip(wireType);
        }

        return [];
    }

    private void Check()
    {
        var auth = api.Member.Auth;
        var user = auth.FindUser(name);
        if (!auth.IsEnabled)
        {
            Finish(ErrorTable.For(Refusal.AuthNotEnabled));
        }
        else if (user is { HasNoPassword: true })
        {
            Deny(Refusal.NoPasswordUser);
        }
        else if (++_attempts > ApiLimits.LoginAttempts)
        {
            Finish(ErrorTable.For(Refusal.AuthOldRevision));
        }
        else if (user is not null && api.Access.Passwords.Remembers(user, password))
        {
            Propose(auth);
        }
        else if (!api.Access.Passwords.TryVerify(
            ticket.Owner.Sender, user, password, Fail, isOk => Verified(auth, isOk)))
        {
            Finish(ErrorTable.For(Refusal.TooManyRequests));
        }
    }

    private void Verified(AuthState auth, bool isRight)
    {
        if (isRight)
        {
            Propose(auth);
        }
        else
        {
            Deny(Refusal.AuthFailed);
        }

        AnswerBatch.Flush();
    }

    private void Propose(AuthState auth)
    {
        _checkedRevision = auth.Revision;
        var prefix = api.Access.Tokens.NewPrefix();
        var request = new byte[ProtoSize.Bytes(1, name.Length) + ProtoSize.Bytes(SimpleTokenField, prefix.Length)];
        var writer = new ProtoWriter(request);
        writer.Bytes(1, name);
        writer.Bytes(SimpleTokenField, prefix);

        // The request in the log contains no caller, because the user is not logged in yet.
        api.Propose(InternalRequestKind.Authenticate, request, default, ticket, this);
    }

    private void Issue(byte[] applied)
    {
        if (api.Access.Tokens.IssuesAtOnce)
        {
            IssueNow(applied);
            return;
        }

        method.ContinueIn(api.ShortWork, ticket, () => IssueNow(applied));
    }

    private void IssueNow(byte[] applied)
    {
        byte[]? token;
        try
        {
            token = api.Access.Tokens.Issue(name, _checkedRevision, applied);
        }
        catch (TokenException problem)
        {
            Finish(new Status(StatusCode.Unknown, problem.Message));
            return;
        }

        if (token is null)
        {
            Deny(Refusal.AuthFailed);
            return;
        }

        Array.Clear(password);
        api.Options.AccessLog?.Record(api.AuthorOf(default, ticket) with { User = name }, method.Method.Name);
        var body = new byte[ProtoSize.Bytes(TokenField, token.Length)];
        var writer = new ProtoWriter(body);
        writer.Bytes(TokenField, token);
        method.Complete(ticket, revision: 0, body);
    }

    private void Fail(Exception error) => method.Fail(ticket, error);

    private void Deny(Refusal refusal)
    {
        var status = ErrorTable.For(refusal);
        api.Access.Passwords.Refused(name, ErrorTable.OwnText(status));
        api.Options.AccessLog?.DenyLogin(
            api.AuthorOf(default, ticket), api.Member.Auth.FindUser(name) is null ? null : name, status);
        Finish(status);
    }

    private void Finish(Status status)
    {
        Array.Clear(password);

        // etcd 3.7 refuses every such name in this way. One answer for all does not reveal which of them exist.
        method.Complete(ticket, Utf8.IsValid(name) ? status : ErrorTable.For(Refusal.NotUtf8));
    }
}

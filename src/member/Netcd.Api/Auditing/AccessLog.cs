using System.Text;
using Netcd.Api.Errors;
using Netcd.Base;
using Netcd.Grpc;
using Netcd.Server;
using Netcd.Server.Loops;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;

namespace Netcd.Api.Auditing;

/// <summary>
/// Records who has changed what through this member, who has logged in or taken a snapshot, and who was denied that. It
/// writes a change when it is applied, so also if the client has given up or has got an error. It never writes a value
/// or a password. Thread safe.
/// </summary>
public sealed class AccessLog(IAccessLogOutput output, TimeProvider time) : IRequestObserver
{
    private readonly PendingAuthors _authors = new(time);
    private readonly DeniedLines _denied = new(output, time);

    // Applier only.
    private readonly AccessLines _lines = new();

    private DateTime Now => time.GetUtcNow().UtcDateTime;

    /// <inheritdoc/>
    public void ProposingOwn(ulong id) => _authors.Add(id, new Author { IsMember = true });

    /// <inheritdoc/>
    public void Applied(in AppliedRequest request)
    {
        if (!_authors.TryTake(request.Id, out var author))
        {
            return;
        }

        if (!request.IsCarriedOut)
        {
            Deny(author, request.Kind, MessageOf(request), ErrorTable.For(request.Refusal));
            return;
        }

        _lines.Clear();
        switch (request.Kind)
        {
            case InternalRequestKind.Put:
                AddKeys(request, author, "Put"u8);
                break;
            case InternalRequestKind.DeleteRange:
                AddKeys(request, author, "DeleteRange"u8);
                break;
            case InternalRequestKind.Txn:
                AddKeys(request, author, "Txn"u8);
                break;
            case InternalRequestKind.LeaseRevoke:
                AddRevocation(request, author, author.IsMember ? "LeaseExpire"u8 : "LeaseRevoke"u8);
                break;
            case InternalRequestKind.Compaction or InternalRequestKind.LeaseGrant or InternalRequestKind.Alarm:
                AddUpkeep(request.Kind, MessageOf(request), author);
                break;
            case var kind when AuthMethodOf(kind) is { IsEmpty: false } method:
                AddAuth(kind, AuthRequestView.Parse(kind, MessageOf(request)), _lines.Begin(Now, author, method));
                break;
        }

        if (_lines.Count > 0)
        {
            output.Append(_lines.Written, _lines.Count);
        }
    }

    /// <summary>
    /// Call it before the member starts. After a restore, revisions may be used a second time, and a reader must know
    /// from where on. Only a restored member has keys after no more entries than one for each member.
    /// </summary>
    public void Opened(IMember member)
    {
        if (member.Store.CurrentRevision is > 1 and var revision
            && member.Store.Backend.ConsistentIndex.Value <= (ulong)member.Members.Count)
        {
            Write(new AccessLines().Begin(Now, default, "Restore"u8).Number("restoredRevision"u8, revision));
        }
    }

    internal static bool IsOfAuth(InternalRequestKind kind) => !AuthMethodOf(kind).IsEmpty;

    /// <summary>Call it before the request is proposed.</summary>
    internal void Proposing(ulong id, in Author author) => _authors.Add(id, author);

    /// <summary>Records a change that is not in the log, or that is there without its author.</summary>
    internal void Record(in Author author, string method, MemberId member = default)
    {
        var line = new AccessLines().Begin(Now, author, Encoding.ASCII.GetBytes(method));
        Write(member.IsNone ? line : line.Id("member"u8, member.Value, digits: 1));
    }

    /// <summary>Records a refused request that would have changed something, if the reason was its caller.</summary>
    internal void Deny(in Author author, InternalRequestKind kind, ReadOnlySpan<byte> message, Status status)
    {
        var call = kind switch
        {
            InternalRequestKind.Put => "Put"u8,
            InternalRequestKind.DeleteRange => "DeleteRange"u8,
            InternalRequestKind.Txn => "Txn"u8,
            InternalRequestKind.Compaction => "Compact"u8,
            InternalRequestKind.LeaseGrant => "LeaseGrant"u8,
            InternalRequestKind.LeaseRevoke => "LeaseRevoke"u8,
            InternalRequestKind.Alarm when AlarmRequestView.Parse(message).Action != AlarmAction.Get => "Alarm"u8,
            _ => AuthMethodOf(kind),
        };
        if (!call.IsEmpty)
        {
            _denied.Add(author, call, status, kind, message);
        }
    }

    /// <summary>The same for a method that proposes no request.</summary>
    internal void Deny(in Author author, string method, Status status) =>
        _denied.Add(author, Encoding.ASCII.GetBytes(method), status, InternalRequestKind.None, []);

    /// <param name="author">The caller.</param>
    /// <param name="name">Null if there is no such user, because then it may be a password in the wrong place.</param>
    /// <param name="status">The answer.</param>
    internal void DenyLogin(in Author author, byte[]? name, Status status) => _denied.Add(
        author, "Authenticate"u8, status, name is null ? InternalRequestKind.None : InternalRequestKind.Authenticate,
        name);

    private static ReadOnlySpan<byte> MessageOf(in AppliedRequest request) =>
        InternalRequestView.Parse(request.Data).Message;

    private static ReadOnlySpan<byte> AuthMethodOf(InternalRequestKind kind) => kind switch
    {
        InternalRequestKind.AuthEnable => "AuthEnable"u8,
        InternalRequestKind.AuthDisable => "AuthDisable"u8,
        InternalRequestKind.AuthUserAdd => "UserAdd"u8,
        InternalRequestKind.AuthUserDelete => "UserDelete"u8,
        InternalRequestKind.AuthUserChangePassword => "UserChangePassword"u8,
        InternalRequestKind.AuthUserGrantRole => "UserGrantRole"u8,
        InternalRequestKind.AuthUserRevokeRole => "UserRevokeRole"u8,
        InternalRequestKind.AuthRoleAdd => "RoleAdd"u8,
        InternalRequestKind.AuthRoleDelete => "RoleDelete"u8,
        InternalRequestKind.AuthRoleGrantPermission => "RoleGrantPermission"u8,
        InternalRequestKind.AuthRoleRevokePermission => "RoleRevokePermission"u8,
        _ => [],
    };

    private static void AddAuth(InternalRequestKind kind, in AuthRequestView request, AccessLines line)
    {
        if (!request.Name.IsEmpty)
        {
            line.Text("name"u8, request.Name);
        }

        switch (kind)
        {
            case InternalRequestKind.AuthUserGrantRole or InternalRequestKind.AuthUserRevokeRole:
                line.Text("role"u8, request.Second);
                break;
            case InternalRequestKind.AuthRoleGrantPermission:
                var permission = AuthRecord.DecodePermission(request.Second);
                line.Text("permission"u8, Encoding.ASCII.GetBytes($"{permission.Type}".ToLowerInvariant()));
                line.Range(permission.Key, permission.RangeEnd);
                break;
            case InternalRequestKind.AuthRoleRevokePermission:
                line.Range(request.Second, request.Third);
                break;
        }

        line.End();
    }

    private void Write(AccessLines line)
    {
        line.End();
        output.Append(line.Written, line.Count);
    }

    private void AddKeys(in AppliedRequest request, in Author author, ReadOnlySpan<byte> method)
    {
        var now = Now;
        for (var i = 0; i < request.Keys.Count; i++)
        {
            var change = request.Keys[i];
            _lines.Begin(now, author, method).Word("change"u8, change.Deleted == 0 ? "put"u8 : "delete"u8);
            _lines.Range(change.Key, change.RangeEnd, change.KeyBytes, change.RangeEndBytes);
            if (!change.RangeEnd.IsEmpty)
            {
                _lines.Number("deleted"u8, change.Deleted);
            }

            if (!change.Lease.IsNone)
            {
                _lines.Lease(change.Lease);
            }

            _lines.Number("revision"u8, request.Revision).End();
        }
    }

    private void AddRevocation(in AppliedRequest request, in Author author, ReadOnlySpan<byte> method)
    {
        AddKeys(request, author, method);
        if (request.Keys.Count == 0 || request.Keys.MoreKeys > 0)
        {
            _lines.Begin(Now, author, method).Lease(LeaseIdRequest.Parse(MessageOf(request)));
            if (request.Keys.MoreKeys > 0)
            {
                _lines.Word("change"u8, "delete"u8).Number("moreKeys"u8, request.Keys.MoreKeys)
                    .Number("revision"u8, request.Revision);
            }

            _lines.End();
        }
    }

    private void AddUpkeep(InternalRequestKind kind, ReadOnlySpan<byte> message, in Author author)
    {
        if (kind == InternalRequestKind.Compaction)
        {
            _lines.Begin(Now, author, "Compact"u8)
                .Number("compactRevision"u8, CompactionRequestView.Parse(message).Revision).End();
        }
        else if (kind == InternalRequestKind.LeaseGrant)
        {
            var grant = LeaseGrantRequestView.Parse(message);
            _lines.Begin(Now, author, "LeaseGrant"u8).Lease(grant.Id).Number("ttl"u8, grant.TtlSeconds).End();
        }
        else if (AlarmRequestView.Parse(message) is { Action: AlarmAction.Activate or AlarmAction.Deactivate } alarm)
        {
            _lines.Begin(Now, author, alarm.Action == AlarmAction.Activate ? "AlarmActivate"u8 : "AlarmDeactivate"u8)
                .Text("alarm"u8, Encoding.ASCII.GetBytes($"{alarm.Alarm}".ToUpperInvariant()))
                .Id("member"u8, alarm.Member.Value, digits: 1).End();
        }
    }
}

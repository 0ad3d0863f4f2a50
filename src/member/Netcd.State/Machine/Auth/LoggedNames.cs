using System.Text.Unicode;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;

namespace Netcd.State.Machine.Auth;

/// <summary>
/// Checks the strings of an entry. An etcd 3.7 member ends when it reads one that is not UTF-8, and again at each
/// start. Of the requests that clients can put into the log, only those about users and roles have strings.
/// </summary>
public static class LoggedNames
{
    /// <summary>Whether the caller's name and all strings of a request are UTF-8.</summary>
    public static bool AreUtf8(InternalRequestKind kind, ReadOnlySpan<byte> message, ReadOnlySpan<byte> caller) =>
        (caller.IsEmpty || Utf8.IsValid(caller))
        && (!AuthApplier.Handles(kind) || AreUsable(kind, message, known: null));

    /// <summary>
    /// Whether each string of a request is UTF-8, or names a user or role that exists. Such a role cannot be granted,
    /// because etcd 3.7 could not read the user's record.
    /// </summary>
    public static bool AreUtf8OrKnown(InternalRequestKind kind, ReadOnlySpan<byte> message, AuthState state) =>
        !AuthApplier.Handles(kind) || AreUsable(kind, message, state);

    private static bool AreUsable(InternalRequestKind kind, ReadOnlySpan<byte> message, AuthState? known)
    {
        var request = AuthRequestView.Parse(kind, message);
        return kind switch
        {
            InternalRequestKind.AuthUserAdd =>
                Utf8.IsValid(request.Name) && Utf8.IsValid(request.Second) && Utf8.IsValid(request.Fourth),
            InternalRequestKind.AuthRoleAdd => Utf8.IsValid(request.Name),
            InternalRequestKind.AuthUserRevokeRole => IsUser(request.Name, known) && IsRole(request.Second, known),
            > InternalRequestKind.AuthRoleAdd => IsRole(request.Name, known),
            _ => IsUser(request.Name, known) && Utf8.IsValid(request.Second) && Utf8.IsValid(request.Third),
        };
    }

    private static bool IsUser(ReadOnlySpan<byte> name, AuthState? known) =>
        Utf8.IsValid(name) || known?.FindUser(name) is not null;

    private static bool IsRole(ReadOnlySpan<byte> name, AuthState? known) =>
        Utf8.IsValid(name) || known?.FindRole(name) is not null;
}

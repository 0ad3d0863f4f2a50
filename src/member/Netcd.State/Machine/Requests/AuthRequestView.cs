using System.Runtime.InteropServices;
using Netcd.Base.Protobuf;

namespace Netcd.State.Machine.Requests;

/// <summary>
/// Any of the requests that change or read the auth store, read in place. None has more than four fields, and all of
/// them are bytes, whose meaning depends on the request's kind. Names need not be UTF-8.
/// </summary>
/// <remarks>
/// <code>
///                          1      2           3              4
/// AuthUserAdd              name   password    options        hashedPassword
/// AuthUserChangePassword   name   password    hashedPassword
/// AuthUserGrantRole        user   role
/// AuthUserRevokeRole       name   role
/// AuthRoleGrantPermission  name   perm
/// AuthRoleRevokePermission role   key         range_end
/// InternalAuthenticate     name   password    simple_token
/// others with a name       name
/// </code>
/// </remarks>
[StructLayout(LayoutKind.Auto)]
public ref struct AuthRequestView
{
    public ReadOnlySpan<byte> Name;
    public ReadOnlySpan<byte> Second;
    public ReadOnlySpan<byte> Third;
    public ReadOnlySpan<byte> Fourth;

    /// <summary>Whether the field is present, even if it is empty.</summary>
    public bool HasSecond;

    /// <inheritdoc cref="HasSecond"/>
    public bool HasThird;

    /// <inheritdoc cref="RangeRequestView.Parse"/>
    public static AuthRequestView Parse(InternalRequestKind kind, ReadOnlySpan<byte> message)
    {
        var view = default(AuthRequestView);
        var known = FieldsOf(kind);
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field <= known && wireType == WireType.Bytes ? field : 0)
            {
                case 1:
                    view.Name = reader.ReadBytes(wireType);
                    break;
                case 2:
                    view.Second = reader.ReadBytes(wireType);
                    view.HasSecond = true;
                    break;
                case 3:
                    view.Third = reader.ReadBytes(wireType);
                    view.HasThird = true;
                    break;
                case 4:
                    view.Fourth = reader.ReadBytes(wireType);
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return view;
    }

    // Fields with higher numbers are unknown, and may have any wire type.
    private static int FieldsOf(InternalRequestKind kind) => kind switch
    {
        InternalRequestKind.AuthUserAdd => 4,
        InternalRequestKind.AuthUserChangePassword or InternalRequestKind.AuthRoleRevokePermission
            or InternalRequestKind.Authenticate => 3,
        InternalRequestKind.AuthUserGrantRole or InternalRequestKind.AuthUserRevokeRole
            or InternalRequestKind.AuthRoleGrantPermission => 2,
        InternalRequestKind.AuthUserDelete or InternalRequestKind.AuthUserGet or InternalRequestKind.AuthRoleAdd
            or InternalRequestKind.AuthRoleDelete or InternalRequestKind.AuthRoleGet => 1,
        _ => 0,
    };
}

namespace Netcd.Store.Auth;

/// <summary>authpb.Permission.Type. A value outside of the enum is kept, but grants nothing.</summary>
public enum PermissionType
{
    Read = 0,
    Write = 1,
    ReadWrite = 2,
}

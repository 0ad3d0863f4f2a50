namespace Netcd.Store.Auth;

/// <summary>
/// Orders permissions by key alone. The order of two permissions with the same key depends on the sort algorithm, and
/// it is stored, so the algorithm must be Go's.
/// </summary>
internal readonly struct PermissionOrder : IComparer<AuthPermission>
{
    public int Compare(AuthPermission? x, AuthPermission? y) => (x?.Key).AsSpan().SequenceCompareTo(y?.Key);
}

using Kind = Netcd.State.Machine.Requests.InternalRequestKind;

namespace Netcd.Server.Loops.SlowRequests;

/// <summary>Selects what log lines show of requests. The fields come from the .proto files.</summary>
internal static class RequestFields
{
    internal static readonly TextField[] Header = EntryFields.RequestHeader;

    internal static readonly TextField[] Range = EntryFields.RangeRequest;

    internal static readonly TextField[] Put = WithoutValue(EntryFields.PutRequest);

    internal static readonly TextField[] DeleteRange = EntryFields.DeleteRangeRequest;

    internal static readonly TextField[] Compare = WithoutValue(EntryFields.Compare);

    /// <summary>A request of the version 2 API, for changes of membership. Two of its fields are nullable.</summary>
    internal static readonly TextField[] Version2 =
        Array.ConvertAll(EntryFields.Request, one => one with { HasPresence = one.Name is "PrevExist" or "Refresh" });

    /// <summary>
    /// Returns the field in the entry for a kind without confidential content. Returns null for all others, which
    /// <see cref="RequestText"/> formats in its own way.
    /// </summary>
    internal static TextField? Of(Kind kind) => kind switch
    {
        Kind.V2 => FieldOf(kind) with { Fields = Version2 },
        Kind.Range or Kind.DeleteRange or Kind.Compaction or Kind.Alarm or Kind.LeaseCheckpoint or Kind.AuthEnable
            or Kind.AuthDisable or Kind.AuthStatus or Kind.AuthUserDelete or Kind.AuthUserGet or Kind.AuthUserGrantRole
            or Kind.AuthUserRevokeRole or Kind.AuthUserList or Kind.AuthRoleList or Kind.AuthRoleAdd
            or Kind.AuthRoleDelete or Kind.AuthRoleGet or Kind.AuthRoleGrantPermission or Kind.AuthRoleRevokePermission
            or Kind.ClusterVersionSet or Kind.ClusterMemberAttributesSet or Kind.DowngradeInfoSet
            or Kind.DowngradeVersionTest => FieldOf(kind),
        _ => null,
    };

    private static TextField FieldOf(Kind kind) =>
        EntryFields.InternalRaftRequest.First(field => field.Number == (int)kind);

    private static TextField[] WithoutValue(TextField[] fields) => Array.ConvertAll(
        fields, field => field.Name == "value" ? new TextField(field.Number, "value_size", TextKind.Length) : field);
}

namespace Netcd.Api.Requests;

/// <summary>The field that is set in an etcdserverpb.WatchRequest. The value is the field number.</summary>
internal enum WatchRequestKind
{
    None = 0,
    Create = 1,
    Cancel = 2,
    Progress = 3,
}

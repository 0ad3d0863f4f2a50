namespace Netcd.State.Machine.Requests;

/// <summary>Which member of etcdserverpb.RequestOp is set; the value is the field number.</summary>
public enum RequestOpKind
{
    /// <summary>No member: the API rejects it, but an entry in the log may still contain it.</summary>
    None = 0,
    Range = 1,
    Put = 2,
    DeleteRange = 3,
    Txn = 4,
}

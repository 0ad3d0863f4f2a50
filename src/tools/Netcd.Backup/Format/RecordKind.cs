namespace Netcd.Backup.Format;

/// <summary>The records of a segment. Each is a protobuf field with this number.</summary>
public enum RecordKind
{
    None = 0,

    /// <summary>Begins the changes of a revision (<see cref="RevisionStart"/>).</summary>
    Revision = 1,

    /// <summary>A write, as the database stores it: an <c>mvccpb.KeyValue</c>.</summary>
    Put = 2,

    /// <summary>A deletion, as the database stores it: an <c>mvccpb.KeyValue</c> with only the key.</summary>
    Deletion = 3,

    /// <summary>Leases that were granted or revoked (<see cref="LeaseChange"/>).</summary>
    Leases = 4,

    /// <summary>The time to live of a lease that a key uses (<see cref="GrantedLease"/>).</summary>
    LeaseTtl = 5,
}

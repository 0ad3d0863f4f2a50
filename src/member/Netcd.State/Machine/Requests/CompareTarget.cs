namespace Netcd.State.Machine.Requests;

/// <summary>etcdserverpb.Compare.CompareTarget: the part of a key that is compared.</summary>
public enum CompareTarget
{
    Version = 0,
    Create = 1,
    Mod = 2,
    Value = 3,
    Lease = 4,
}

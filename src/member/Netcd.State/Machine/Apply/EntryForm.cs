namespace Netcd.State.Machine.Apply;

/// <summary>
/// The ways to write a request about members or versions. etcd 3.4 ends on a version 3 request of that kind, and etcd
/// 3.7 on a version 2 request. An entry may hold several requests, though, and each release carries out the first that
/// it knows.
/// </summary>
public enum EntryForm
{
    /// <summary>The version 3 request, for a cluster that cannot have members of 3.4.</summary>
    Plain,

    /// <summary>Beside it, an empty checkpoint of leases. A member of 3.4 carries that out, without effect.</summary>
    Guarded,

    /// <summary>Beside it, the version 2 request, for a cluster that is known to need it. 3.7 skips that.</summary>
    WithV2,
}

namespace Netcd.State.Machine.Versions;

/// <summary>The permissions that older releases of etcd do not check when they apply a transaction.</summary>
[Flags]
internal enum UncheckedInTxn
{
    None = 0,

    /// <summary>Reading the previous value of a put, and writing the other keys of its lease.</summary>
    PutOptions = 1,

    /// <summary>Everything in a nested transaction.</summary>
    Nested = 2,
}

namespace Netcd.Client;

/// <summary>A change that a software transaction makes to a key. A null value means that the key is deleted.</summary>
internal sealed record StmWrite(EtcdBytes? Value, RequestOp Operation);

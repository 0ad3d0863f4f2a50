namespace Netcd.Grpc.Server.Codec;

/// <summary>A task that another thread posts for the owner of a connection.</summary>
internal readonly record struct InboxItem(InboxKind Kind, int StreamId, int Generation, Reply Reply, long Count = 0);

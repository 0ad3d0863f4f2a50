namespace Netcd.Daemon.Discovery;

/// <summary>A node of the version 2 key space, at an index.</summary>
internal sealed record KeysAnswer(KeysNode Node, ulong Index);

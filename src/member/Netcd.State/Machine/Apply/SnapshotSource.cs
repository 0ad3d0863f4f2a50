using Netcd.Base;
using Netcd.Base.Records;

namespace Netcd.State.Machine.Apply;

/// <summary>The content of a raft snapshot at an applied entry; the key-value data is in the backend.</summary>
public sealed record SnapshotSource(LogIndex Index, Term Term, ConfState ConfState, ReadOnlyMemory<byte> Data)
{
    public Snapshot ToSnapshot() => new(new SnapshotMetadata(Index, Term, ConfState), Data);
}

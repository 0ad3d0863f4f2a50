namespace Netcd.Raft.Quorum;

/// <summary>Looks up the index that a voter has acknowledged; false if it has acknowledged none.</summary>
internal interface IAckedIndexer
{
    bool TryGetAcked(MemberId id, out ulong index);
}

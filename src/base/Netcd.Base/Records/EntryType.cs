namespace Netcd.Base.Records;

/// <summary>The kind of data in an entry (raftpb.EntryType).</summary>
public enum EntryType
{
    Normal = 0,
    ConfChange = 1,
    ConfChangeV2 = 2,
}

using Netcd.Base;
using Netcd.State.Machine.Requests;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>Finds the right bytes of records whose checksums are known: in the log, or in other pages.</summary>
internal static class ValueRepair
{
    internal static Dictionary<Revision, byte[]> Find(
        SalvageWork work, MemberRemains remains, FoundState state, Dictionary<Revision, SuspectRecord> suspects)
    {
        var found = new Dictionary<Revision, byte[]>();
        var wanted = suspects.Where(static suspect => suspect.Value.Checksum is not null).ToDictionary();
        if (wanted.Count == 0)
        {
            return found;
        }

        var byKey = wanted.GroupBy(static suspect => suspect.Value.Key, KeyComparer.Instance)
            .ToDictionary(static group => group.Key, KeyComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();
        foreach (var entry in work.Read("searching the log", remains.Log, LogIndex.Zero, state.Index))
        {
            LoggedWrites.VisitPuts(entry, (in PutRequestView put, bool _) =>
            {
                if (!byKey.TryGetValue(put.Key, out var records))
                {
                    return;
                }

                foreach (var (revision, record) in records)
                {
                    var size = StoredKeyValue.SizeOf(put.Key.Length, put.Value.Length, record.Version, record.Lease);
                    var stored = new byte[size];
                    StoredKeyValue.Write(stored, put.Key, put.Value, record.Version, record.Lease);
                    Offer(revision, stored);
                }
            });
        }

        if (found.Count < wanted.Count)
        {
            var search = LeafSearch.FindRecords(work, remains.Databases, wanted.ContainsKey);
            foreach (var (revision, stored) in search.All())
            {
                Offer(revision, stored);
            }
        }

        return found;

        void Offer(Revision revision, byte[] stored)
        {
            if (Crc32C.Update(0, stored) == wanted[revision].Checksum)
            {
                found[revision] = stored;
            }
        }
    }
}

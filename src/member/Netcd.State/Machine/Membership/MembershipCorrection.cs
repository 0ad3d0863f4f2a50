using System.Text;
using Netcd.Base;
using Netcd.Store.Storage;

namespace Netcd.State.Machine.Membership;

/// <summary>Makes the members in a database match the log, and logs the differences.</summary>
public static class MembershipCorrection
{
    /// <param name="backend">The backend, to which nobody else may write.</param>
    /// <param name="view">The membership as of the backend's last entry.</param>
    /// <param name="log">Receives the differences, in one line.</param>
    public static void Run(Backend backend, MembershipView view, IMemberLog? log)
    {
        var store = new MembershipStore(backend);
        var differences = new List<string>();
        using (backend.EnterWrite())
        {
            CorrectMembers(store, store.Read(), view, differences);
        }

        if (differences.Count == 0)
        {
            return;
        }

        backend.Commit();
        log?.Log(
            RaftLogLevel.Warning,
            "corrected the members in the database",
            ("consistent-index", backend.ConsistentIndex.Value),
            ("differences", string.Join("; ", differences)));
    }

    private static void CorrectMembers(
        MembershipStore store, MembershipView stored, MembershipView view, List<string> differences)
    {
        foreach (var member in view.Members)
        {
            var text = TextOf(member);
            var before = stored.TryGet(member.Id, out var known) ? TextOf(known) : "nothing";
            if (before != text)
            {
                differences.Add($"member {member.Id}: {before} to {text}");
                store.Put(member);
            }
        }

        foreach (var member in stored.Members)
        {
            if (!view.TryGet(member.Id, out _))
            {
                differences.Add($"member {member.Id}: deleted {TextOf(member)}");
                store.Delete(member.Id);
            }
        }

        foreach (var id in view.Removed.Except(stored.Removed))
        {
            differences.Add($"member {id}: marked as removed");
            store.Remove(id);
        }

        foreach (var id in stored.Removed.Except(view.Removed))
        {
            differences.Add($"member {id}: no longer marked as removed");
            store.DeleteRemoved(id);
        }

        if (stored.Version != view.Version)
        {
            differences.Add($"cluster version: '{stored.Version}' to '{view.Version}'");
            store.PutVersion(view.Version);
        }
    }

    private static string TextOf(ClusterMember member) => Encoding.UTF8.GetString(MemberJson.Write(member));
}

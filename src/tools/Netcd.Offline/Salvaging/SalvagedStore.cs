using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Offline.Reading;
using Netcd.Offline.Salvaging.Remains;
using Netcd.Raft.ConfChanges;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Flags;
using Netcd.State.Directory.States;
using Netcd.State.Machine;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Versions;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Offline.Salvaging;

/// <summary>The new database while entries are applied to it. It commits and compacts without a loop.</summary>
internal sealed class SalvagedStore : IDisposable
{
    private const int CommitBytes = 8 << 20;
    private const int SliceRecords = 10_000;
    private const int StepsPerRelease = 1024;

    private readonly SalvageWork _work;
    private readonly LogCatchUp _entries;
    private int _steps;

    /// <exception cref="MemberStartException">A later release of etcd wrote the data.</exception>
    internal SalvagedStore(SalvageWork work, MemberRemains remains, string path)
    {
        _work = work;
        var options = DirectoryOptions.ForCopy(work.Tools.Disk, remains.Layout);
        options = options with { Backend = options.Backend with { QuotaBytes = -1 } };

        // The mark names the entries that the member has refused. Only damage in the new file would change it.
        var damage = new DamageKeeper(options, remains.Layout, new MemberStateKeeper());
        damage.Load(remains.Mark);
        var backend = Backend.OpenAsFound(options.Disk, path, options.Backend, static _ => { });
        try
        {
            var members = new MembershipStore(backend).Read();
            members.Members.ToList().ForEach(member => members.SetVote(member.Id, !member.IsLearner));
            DataVersions.Check(members.Version, MetaBucket.ReadStorageVersion(backend));
            var store = new StoreOptions { CompactionSliceRecords = SliceRecords, Scanning = Scanning };
            Parts = StateRecovery.Open(
                options with { Store = store }, backend, members, backend.ConsistentIndex, damage);
        }
        catch
        {
            backend.Abandon();
            throw;
        }

        _entries = new LogCatchUp(Parts, remains.Self);

        void Scanning(long done, long total)
        {
            ReleasePages(backend);
            work.Report("loading the keys", done, total);
        }
    }

    internal MemberParts Parts { get; }

    /// <summary>Applies an entry as a member does.</summary>
    internal void Apply(in Entry entry)
    {
        // The database may list fewer members than the cluster had.
        if (entry.Type == EntryType.Normal
            || MembershipChange.Read(entry) is not { Type: ConfChangeType.RemoveNode } gone
            || Parts.Cluster.Configuration.Voters.Any(id => id != gone.Id))
        {
            _entries.Apply(entry);
        }

        Flush();
    }

    /// <summary>Finishes compactions, and keeps the memory small. Call it between entries.</summary>
    internal void Flush()
    {
        var (store, backend) = (Parts.Store, Parts.Backend);
        while (store.IsCompacting)
        {
            var job = store.CompactSlice();
            backend.Commit();
            ReleasePages(backend);
            if (job is not null)
            {
                store.TryFinishCompaction(job);
            }

            _work.CheckCanceled();
        }

        if (backend.DirtyBytes >= CommitBytes || ++_steps % StepsPerRelease == 0)
        {
            backend.Commit();
            ReleasePages(backend);
        }
    }

    /// <summary>Removes the history. It has gaps, over which etcd would count wrong versions.</summary>
    internal void DropHistory()
    {
        Flush();
        using (Parts.Backend.EnterWrite())
        {
            Parts.Store.Compact(Parts.Store.CurrentRevision, out _);
        }

        Flush();
    }

    /// <summary>Adds what a member's other loops write, commits, and returns the length of the database.</summary>
    internal long Finish(ClusterMember? self)
    {
        var (backend, cluster) = (Parts.Backend, Parts.Cluster);
        Flush();
        using (backend.EnterWrite())
        {
            if (self is not null)
            {
                new MembershipStore(backend).Put(self);
            }

            // etcd 3.6 tells the schema from these keys. A restore replaces their values.
            backend.SetConfState(cluster.Configuration);
            backend.SetConsistent(backend.ConsistentIndex, new Term(Math.Max(1, backend.ConsistentTerm.Value)));
            if (Parts.Store.StorageVersion is null && cluster.Version.Length > 0
                && !ServerVersion.IsLower(cluster.Version, "3.6.0"))
            {
                MetaBucket.WriteStorageVersion(backend, cluster.Version);
            }
        }

        backend.Commit();
        return backend.SizeBytes;
    }

    /// <summary>Closes the file without a commit.</summary>
    public void Dispose() => Parts.Backend.Abandon();

    private static void ReleasePages(Backend backend)
    {
        var view = backend.AcquireView();
        view.Pages.Transaction.ReleasePages();
        view.Release();
    }
}

using Netcd.Base;
using Netcd.Scheduling;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Store.Mvcc;
using Netcd.Store.Readers;
using Netcd.Store.Storage;

namespace Netcd.Server.Jobs.Damage;

/// <summary>Opens images of this member's database for members that repair theirs. Thread safe.</summary>
internal sealed class DatabaseSource(MemberCore core, MvccStore store)
{
    private readonly IWorkLane _lane =
        core.Options.Runtime.NewLane("image for a repair", runningMax: 1, WorkLanes.BoundedByCallers);

    /// <inheritdoc cref="LeaderStanding.IsConfirmed"/>
    internal bool IsConfirmed => store.Backend.IsConfirmed && core.Damage.IsDatabaseSound;

    /// <inheritdoc cref="IPeerService.OpenDatabaseAsync"/>
    internal Task<(DatabaseImage Image, DatabaseOffer Offer)?> OpenAsync(MemberId receiver) =>
        _lane.RunAsync(() => Open(receiver));

    private (DatabaseImage Image, DatabaseOffer Offer)? Open(MemberId receiver)
    {
        if (!core.Damage.IsDatabaseSound || core.State.IsStopping || !core.Cluster.TryFind(receiver, out _))
        {
            return null;
        }

        DatabaseImage? image = null;
        try
        {
            image = store.OpenImage(mayEnd: true);
            var (revision, compacted) = image.ReadRevisions();
            core.Log(
                RaftLogLevel.Information,
                "sending the database to a member that repairs its own",
                ("to", receiver),
                ("bytes", image.LengthBytes));
            return (image, new DatabaseOffer(image.ConsistentIndex, revision, compacted, image.LengthBytes));
        }
        catch (Exception problem)
            when (problem is CorruptionException or IOException or ObjectDisposedException or ReaderEndedException)
        {
            image?.Dispose();
            core.Damage.Survives(problem);
            return null;
        }
    }
}

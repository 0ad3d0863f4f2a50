using System.Runtime.ExceptionServices;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Directory.States;
using Netcd.State.Machine.Membership;
using Netcd.Wal.Snapshots;

namespace Netcd.State.Directory.Boot;

/// <summary>Decides whether a member with a log starts on its database, on a fetched one, or in quarantine.</summary>
public sealed class QuarantineStart(
    DirectoryOptions options,
    DataLayout layout,
    DamageKeeper damage,
    DatabaseRecovery database,
    SnapshotDirectory snapshots)
{
    public const string QuarantinedText = "the member is in quarantine, because its database is damaged";

    /// <summary>Call it when the log has passed its checks, before any file changes.</summary>
    internal static void Begin(DamageKeeper damage, Exception? finding, bool isOnlyVoter)
    {
        if (finding is null)
        {
            return;
        }

        // The only voter goes on with damaged values, but this damage has kept its database from opening. No peer
        // could repair it, and nobody needs its vote, so the start fails.
        if (isOnlyVoter)
        {
            ExceptionDispatchInfo.Throw(finding);
        }

        damage.TryMarkQuarantine((DamageKeeper.CauseOf(finding) ?? finding).Message);
    }

    /// <summary>Reads the mark for a tool that works on the files of a stopped member.</summary>
    /// <exception cref="MemberStartException">The member is in quarantine.</exception>
    public static DamageKeeper LoadOutside(DirectoryOptions options, DataLayout layout)
    {
        var damage = new DamageKeeper(options, layout, new MemberStateKeeper());
        damage.Load();
        Refuse(damage.Mark, layout);
        return damage;
    }

    /// <param name="restart">Starts the member. It gets the failure of an earlier attempt, if there was one.</param>
    internal BootResult Run(Func<Exception?, BootResult> restart)
    {
        using (database.Lock())
        {
            damage.Load();
            new RepairFiles(options, layout, damage).Install(
                () => StateRecovery.FindStart(options, layout, snapshots, mayLackDatabase: true).Record.Index);
        }

        if (options.ForceNewCluster)
        {
            damage.Overrule();
        }

        if (options.ForceNewCluster || !options.MayQuarantine)
        {
            Refuse(damage.Mark, layout);
            return restart(null);
        }

        Exception? finding = null;
        try
        {
            if (!damage.Mark.IsQuarantined)
            {
                return restart(null);
            }
        }
        catch (Exception problem) when (!damage.State.ToleratesDamage && snapshots.ReadFailure is null
            && (problem is MemberStartException { NeedsDatabase: true } || DamageKeeper.CauseOf(problem) is not null))
        {
            // With an unreadable snapshot file, sound files do not fit together either. So that is no finding.
            finding = problem;
        }

        // If this fails too, the damage is in the log.
        damage.State.OpenInQuarantine();
        try
        {
            return restart(finding);
        }
        catch (CorruptionException broken) when (broken != finding && snapshots.ReadFailure is null && HasOtherVoters())
        {
            var advice = $"The other voters have the data; run: {RepairText.ReplaceCommand(options.Name, null)}";
            throw new CorruptionException(broken.Place, $"{broken.Problem}. {advice}", broken);
        }
    }

    private static void Refuse(DamageMark mark, DataLayout layout)
    {
        if (mark.IsQuarantined)
        {
            throw new MemberStartException($"{QuarantinedText} ({layout.Database}): {mark.Database}");
        }
    }

    private bool HasOtherVoters() =>
        MembershipStore.Read(StandInDatabase.Outline(options.Disk, layout, Snapshot.Empty)).Members
            .Count(static member => !member.IsLearner) > 1;
}

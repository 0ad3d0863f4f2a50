using Netcd.Backup.Replay;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Start;
using Netcd.Commands.Files;
using Netcd.Doctor.Survivors;
using Netcd.Offline.Continuous;
using Netcd.Offline.Reading;
using Netcd.Recording.Observing;

namespace Netcd.Ctl.Commands.Recover;

/// <summary>The newest moment of the backup that <c>recover --backup</c> names.</summary>
/// <param name="Revision">Its revision.</param>
/// <param name="Source">The flags with which <c>etcdutl restore</c> reads it, alike on every member.</param>
internal sealed record NamedBackup(long Revision, string Source)
{
    public const string Flag = "backup";

    private static readonly TimeSpan ListingLimit = TimeSpan.FromMinutes(2);

    /// <summary>Returns null without the flag, and ends the command if the backup cannot be compared.</summary>
    public static async Task<NamedBackup?> ReadAsync(Invocation invocation, Census census)
    {
        if (invocation.Text(Flag) is not { Length: > 0 } place)
        {
            return null;
        }

        OpenSsl.Require();
        using var limit = new CancellationTokenSource(ListingLimit);
        var seen = await BackupObserver.ObserveAsync(place, limit.Token);
        var problem = seen.Failure?.Text ?? (seen.Newest is null ? "it has nothing to restore"
            : seen.ClusterId.Length > 0 && seen.ClusterId != census.ClusterId ? $"it is of cluster {seen.ClusterId}"
            : null);
        if (problem is not null)
        {
            throw new ExitException(
                ExitCodes.Error, VisibleText.Of($"--{Flag}={seen.Place}: {problem}. Name another, or leave it out"));
        }

        NamedBackup? found = null;
        await OfflineWork.RunInterruptiblyAsync(invocation, async (tools, cancellation) =>
        {
            if (!seen.IsContinuous)
            {
                await using var reader = FileReader.Open(tools, seen.File);

                // A snapshot has no cluster ID.
                RecoveryWork.Refuse(reader.ReadMemberIds().Any(id => census.Find(id) != null) ? null : new Objection(
                    $"--{Flag}: {seen.File} has none of these members, so it is old, or of another cluster. Name "
                    + "another, or leave it out"));
                var state = await reader.GetStateAsync(cancellation);
                found = new(state.Revision, $"--from={ShellText.Quote(seen.File)}");
                return;
            }

            using var archive = await BackupArchive.OpenAsync(place, [], cancellation);
            var last = archive.Catalog.Spans.OrderBy(static one => one.Last.Time).Last();
            var (revision, from) = (last.Last.Revision, Directory.Exists(place) ? Path.GetFullPath(place) : seen.Place);
            found = new(
                revision,
                $"--from={ShellText.Quote(from)} --{BackupFlags.Timeline}={last.Timeline} --{BackupFlags.Revision}="
                + $"{revision} --{RecoveryWork.Bump}={PointRestore.UsualBump(archive.Catalog, revision)}");
        });
        return found;
    }
}

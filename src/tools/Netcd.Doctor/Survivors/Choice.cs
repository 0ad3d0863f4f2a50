using System.Globalization;
using Netcd.Doctor.Stopped;

namespace Netcd.Doctor.Survivors;

/// <summary>
/// The member and the log that <c>etcdctl recover</c> has chosen. As text, it is the <c>--expect</c> that binds the
/// printed command to them; see docs/formats/recovery.md.
/// </summary>
/// <param name="ClusterId">The cluster, in hexadecimal.</param>
/// <param name="MemberId">The member, in hexadecimal.</param>
/// <param name="Last">Its log reaches at least this far. The term is zero if the member has not told it.</param>
/// <param name="Revision">The log must lead at least to this revision, which a survivor or the backup has.</param>
/// <param name="Compared">The IDs of the other survivors.</param>
public sealed record Choice(
    string ClusterId, string MemberId, LogPosition Last, long Revision, IReadOnlyList<string> Compared)
{
    private const string Version = "v1";

    /// <summary>Chooses the first of the ranking.</summary>
    public static Choice Of(Census census, long backupRevision)
    {
        var best = census.Ranking[0];
        var sound = census.Survivors.Where(one => !census.IsCorrupt(one));
        return new Choice(
            census.ClusterId,
            best.Listed.Id,
            best.Last ?? best.Chosen?.Last ?? new LogPosition(best.State?.AppliedMin ?? 0, 0),
            sound.Select(static one => one.State?.Revision ?? 0).Append(backupRevision).Max(),
            [.. census.Ranking.Skip(1).Select(static one => one.Listed.Id).Union(best.Chosen?.Compared ?? [])]);
    }

    /// <summary>Reads the note of an interrupted run. Earlier releases wrote a survivor's log, or its ID.</summary>
    public static Choice OfNote(string clusterId, string note) => TryParse(note)
        ?? (SurvivorLog.TryParse(note) is { } log
            ? new Choice(clusterId, log.MemberId, log.Last, 0, [])
            : new Choice(clusterId, note, default, 0, []));

    /// <summary>Returns null for any other text than that of <see cref="ToString"/>, such as a part of it.</summary>
    public static Choice? TryParse(string text)
    {
        static ulong? Number(string digits) =>
            ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
        return text.Trim().Split(':') is [var cluster, var member, var term, var index, var least, .. var rest, Version]
            && Number(term) is { } lastTerm && Number(index) is { } last
            && Number(least) is <= long.MaxValue and { } revision
                ? new Choice(cluster, member, new LogPosition(last, lastTerm), (long)revision, rest)
                : null;
    }

    /// <summary>Whether a log is at least the chosen one. It may have grown until its member was stopped.</summary>
    public bool IsReachedBy(LogPosition end) =>
        (Last.Term > 0 && end.Term > Last.Term) || (end.Term >= Last.Term && end.Index >= Last.Index);

    public override string ToString() =>
        string.Join(':', [ClusterId, MemberId, $"{Last.Term}", $"{Last.Index}", $"{Revision}", .. Compared, Version]);
}

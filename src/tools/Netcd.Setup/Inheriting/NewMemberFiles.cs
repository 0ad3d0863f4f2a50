using Netcd.Setup.Folders;
using Netcd.Setup.Plans;

namespace Netcd.Setup.Inheriting;

/// <summary>Makes the files of a member that is added to the folder, with the edits that the others share.</summary>
internal static class NewMemberFiles
{
    /// <summary>The configuration is last, because it makes the member's folder complete.</summary>
    /// <param name="folder">The folder before the change.</param>
    /// <param name="plan">The plan with the member.</param>
    /// <param name="member">The member.</param>
    /// <param name="replaced">Its predecessor, if it has one.</param>
    /// <param name="report">Receives what was carried over, and what was not.</param>
    public static FolderFile[] Of(
        ClusterFolder folder, ClusterPlan plan, MemberHost member, MemberHost? replaced, Inheritance report)
    {
        // The operator may have stopped editing a lost member, so it counts only if fewer than two others remain.
        MemberHost[] staying = [.. plan.Members.Except([member])];
        MemberHost[] all = replaced is null ? staying : [.. staying, replaced];
        var models = staying.Length > 1 ? staying : all;
        var (files, issuer) = (folder.Files, folder.IssuerOf(plan));
        var trust = new SharedTrust(files, issuer, report);
        var unit = new SharedUnit(files, plan, member, report);
        var settings = new SharedSettings(files, plan, member, report);
        var before = replaced?.Name == member.Name ? replaced : member;
        List<FolderFile> written =
        [
            .. issuer.TrustOf([member], []).Select(file =>
                trust.Extend(file, models.Select(static one => one.Name), all.Select(static one => one.Name))),
            .. issuer.PairsOf([member], []),
        ];
        if (files.Has($"{member.Name}/{FolderNames.Unit}"))
        {
            unit.CheckSuccessor(before);
        }
        else
        {
            written.Add(unit.ForNew(models, all.Except(models)));
        }

        return files.Has($"{member.Name}/{FolderNames.Configuration}")
            ? [.. written, settings.ForSuccessor(before, staying)]
            : [.. written, .. settings.ForNew(models, all.Except(models))];
    }
}

using System.Text;
using Netcd.Base;
using Netcd.Setup.Folders;
using Netcd.Setup.Plans;

namespace Netcd.Setup.Inheriting;

/// <summary>
/// Carries the operator's edits of the systemd unit over to a new member. A generated line gives way only to an edit
/// of its key, because the units of an earlier release may simply lack it.
/// </summary>
internal sealed class SharedUnit(FolderDisk files, ClusterPlan plan, MemberHost member, Inheritance report)
{
    private const string Name = FolderNames.Unit;

    /// <param name="models">The members that must agree on a line.</param>
    /// <param name="others">Members whose further edits are only named.</param>
    public FolderFile ForNew(IEnumerable<MemberHost> models, IEnumerable<MemberHost> others)
    {
        var generated = ConfigurationText.Unit(plan, member);
        var (lines, deciding) = (Parse(generated.Contents), Read(models));
        var shared = deciding.Take(1).SelectMany(static one => one.Added)
            .Select(edit => deciding.TrueForAll(one => one.Added.Exists(other => other.Adapted == edit.Adapted))
                ? edit.Adapted
                : deciding.TrueForAll(one => one.Added.Exists(other => other.Own == edit.Own)) ? edit.Own : null)
            .OfType<Line>().ToList();
        var lacking = deciding.Take(1).SelectMany(static one => one.Lacking)
            .Where(line => deciding.TrueForAll(one => one.Lacking.Contains(line))).ToList();
        shared.ForEach(line => Insert(lines, line, lacking));
        foreach (var line in lacking)
        {
            var isForMarks = IsForMarks(line);
            if (shared.Exists(one => isForMarks ? IsEditOf(one, line) : one.HasKeyOf(line)))
            {
                lines.Remove(line);
            }
            else if (!isForMarks || shared.Exists(static one => one.Key == "User"))
            {
                report.Open.Add($"{Name}: the other members lack the generated line {line.Text}");
            }
        }

        foreach (var source in deciding.Concat(Read(others)))
        {
            foreach (var (own, _) in source.Added.Where(one => !shared.Intersect([one.Own, one.Adapted]).Any()))
            {
                report.Open.Add($"{Name}: {own.Shown} of {source.Member.Name} is not carried over: the members differ");
            }
        }

        return new FolderFile(generated.Path, string.Concat(lines.Select(static one => one.Text + "\n")));
    }

    /// <summary>Names the lines in which a member that moves has its old host.</summary>
    public void CheckSuccessor(MemberHost before)
    {
        var added = Read([before]).SelectMany(static one => one.Added);
        foreach (var (own, _) in added.Where(static one => one.Own != one.Adapted))
        {
            report.Open.Add($"{Name}: {own.Shown} has the old host");
        }
    }

    private static List<Line> Parse(byte[] contents)
    {
        var (lines, section, begun) = (new List<Line>(), "", "");
        var all = SavedText.Decode(contents, Encoding.UTF8).Trim();
        foreach (var text in all.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (text is ['#' or ';', ..])
            {
                lines.Add(new Line(section, "", text));
            }
            else if (text.EndsWith('\\'))
            {
                begun += text[..^1].TrimEnd() + " ";
            }
            else
            {
                section = begun.Length == 0 && text.StartsWith('[') ? text : section;
                lines.Add((begun + text).Split('=', 2, StringSplitOptions.TrimEntries) is [var key, var value]
                    ? new Line(section, key, $"{key}={value}")
                    : new Line(section, "", text));
                begun = "";
            }
        }

        return lines;
    }

    private bool IsForMarks(Line line) => line.Text.Contains($"/{member.Name}/marks", StringComparison.Ordinal);

    private bool IsEditOf(Line edit, Line generated) =>
        edit.Text.Split(' ')[0] == generated.Text.Split(' ')[0] && IsForMarks(edit) == IsForMarks(generated);

    // Commands run in their order, so an edited one keeps its place.
    private void Insert(List<Line> lines, Line line, List<Line> lacking)
    {
        if (!lines.Exists(one => one.Section == line.Section))
        {
            lines.Add(new Line(line.Section, "", "\n" + line.Section));
        }

        var last = lines.FindIndex(one => lacking.Contains(one) && IsEditOf(line, one));
        last = last >= 0 ? last : lines.FindLastIndex(line.HasKeyOf);
        last = last >= 0 ? last : lines.FindLastIndex(one => one.Section == line.Section && one.Text.Length > 0);
        lines.Insert(last + 1, line);
        report.Carried.Add($"{Name}: {line.Shown}");
        if (line.Key is "EnvironmentFile" or "LoadCredential")
        {
            report.Open.Add($"{Name}: {line.Text} needs that file on the member's machine");
        }
    }

    private List<Source> Read(IEnumerable<MemberHost> members)
    {
        var sources = new List<Source>();
        foreach (var one in members)
        {
            if (files.Find($"{one.Name}/{Name}") is not { } file)
            {
                report.Open.Add($"{one.Name}/{Name} is missing, so its edits are unknown");
                continue;
            }

            var (own, generated) = (Settings(file.Contents), Settings(ConfigurationText.Unit(plan, one).Contents));
            var pairs = generated.Zip(Settings(ConfigurationText.Unit(plan, member).Contents));
            sources.Add(new Source(
                one,
                [.. own.Except(generated).Select(line =>
                    (line, line with { Text = MemberWords.Adapt(line.Text, plan, one, member) }))],
                [.. pairs.Where(pair => !own.Contains(pair.First)).Select(static pair => pair.Second)]));
        }

        return sources;

        static List<Line> Settings(byte[] contents) => Parse(contents).FindAll(static line => line.Key.Length > 0);
    }

    private sealed record Source(MemberHost Member, List<(Line Own, Line Adapted)> Added, List<Line> Lacking);

    private sealed record Line(string Section, string Key, string Text)
    {
        // Variables often hold secrets.
        public string Shown => Key == "Environment" ? string.Join('=', Text.Split('=').Take(2)) + "=..." : Text;

        public bool HasKeyOf(Line other) => other.Section == Section && other.Key == Key;
    }
}

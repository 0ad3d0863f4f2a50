using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Netcd.Base;
using Netcd.Inspect.Reading;
using Netcd.Live;
using Netcd.Live.Reverting;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>Gives a key or a prefix its earlier values, as <c>revert</c> does.</summary>
/// <remarks>
/// A write names both revisions of its dry run, and has a line with the key and the digest of each selected row in its
/// body. Once it has begun, closing the page does not stop it.
/// </remarks>
internal static class RevertAnswers
{
    private const int RowsMax = 500;
    private const int NewRowsMax = 200;
    private const int LinesPerRowMax = 40;
    private const long ValueBytesMax = 64 << 20;

    public static async Task PlanAsync(Question question, ClusterSource cluster)
    {
        var (source, target) = await RestoreAnswers.OpenAsync(question, cluster);
        var options = Options(question, cluster) with { DeletionsMax = NewRowsMax };
        if (options is { Revision: 0, IsFromBackup: false })
        {
            options = options with { Revision = await BeforeLastChangeAsync(question, source) };
        }

        var plan = await Reversion.PlanAsync(source, target, options, question.Cancellation);
        await question.SendAsync(Json(question, plan, target), Command(question, cluster, plan, target));
    }

    public static async Task WriteAsync(Question question, ClusterSource cluster)
    {
        var selected = Encoding.ASCII.GetString(await question.ReadBodyAsync())
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).ToHashSet(StringComparer.Ordinal);
        var keys = selected.Select(static line => line.Split(' ')[0]).ToHashSet(StringComparer.Ordinal);
        if (question.Revision == 0 || question.Number("shown") == 0 || selected.Count == 0)
        {
            throw RefusalException.Invalid("a revert needs the revisions of its dry run, and the selected keys");
        }

        var (source, target) = await RestoreAnswers.OpenAsync(question, cluster);
        var options = Options(question, cluster) with
        {
            ShownRevision = question.Number("shown"),
            DeletionsMax = NewRowsMax,
            Selects = key => keys.Contains(UrlKey.Of(key)),
        };
        var plan = await Reversion.PlanAsync(source, target, options, question.Stop);

        // How an object comes back depends on the others, such as its owner.
        if (plan.Steps.FirstOrDefault(step => step.IsWritten && !selected.Contains(LineOf(step))) is { } other)
        {
            throw new RefusalException(
                StatusCodes.Status409Conflict, "conflict",
                $"with this selection, or after a change in the cluster, {VisibleText.Of(other.Key.Span)} would be "
                + "written differently than it was shown. Nothing was written. Make a dry run of that key alone");
        }

        await RestoreAnswers.WriteAsync(question, target, () => plan.WriteAsync(progress: null, question.Stop));
        var answer = Json(question, plan, target);
        (answer["written"], answer["selected"]) = (target.Restored, selected.Count);
        await question.SendAsync(answer, command: null);
    }

    /// <summary>Returns the command of <c>etcdctl</c> for a dry run from a backup, or else from the cluster.</summary>
    public static ShellLine Line(Question question, FileSource? backup, long revision) =>
        (question.Bytes("prefix") is { Length: > 0 } prefix
            ? new ShellLine("revert").Argument(prefix).Flags(["--prefix"])
            : new ShellLine("revert").Argument(question.Key()))
        .Flag("--rev", revision).Flags(backup?.Flags ?? []).Flags(question.Source.Objects.Flags);

    // Not the stored bytes, which differ each time if they are encrypted anew.
    private static string LineOf(RevertStep step) =>
        $"{UrlKey.Of(step.Key)} {step.Word}-"
        + Convert.ToHexStringLower(SHA256.HashData(
            [.. BitConverter.GetBytes(step.Wanted?.Lease ?? 0), .. (step.Wanted?.Readable ?? default).Span]));

    private static RevertOptions Options(Question question, ClusterSource cluster) =>
        new(RestoreAnswers.SpanOf(question), () => cluster.Objects.Kinds)
        {
            Revision = question.Revision,
            IsFromBackup = question.Has("backup"),
            KeysMax = RowsMax,
            BytesMax = ValueBytesMax,
            Encryption = cluster.Objects.Encryption,
        };

    private static async Task<long> BeforeLastChangeAsync(Question question, IStoreReader source) =>
        question.Bytes("prefix").Length > 0 ? throw RefusalException.Invalid("a prefix needs a revision")
        : await source.FindAsync(question.Key(), 0, question.Cancellation) is { } key ? key.ModRevision - 1
        : throw RefusalException.Missing("the key does not exist. Name a revision, or bring it back");

    private static string? Command(Question question, ClusterSource cluster, Reversion plan, KeyRestorer target) =>
        cluster.Command(
            Line(question, question.Has("backup") ? cluster.Backup : null, plan.Revision), target.ClusterId);

    private static JsonObject Json(Question question, Reversion plan, KeyRestorer target)
    {
        var (kinds, skipped) = (question.Source.Objects.Kinds, target.Skipped.ToHashSet(KeyComparer.Instance));
        return new()
        {
            ["rev"] = plan.Revision,
            ["shown"] = plan.ShownRevision,
            ["rows"] = Question.List(plan.Steps, Row),
            ["hasMore"] = plan.HasMore || plan.NewKeys > 0,
            ["isSecret"] = plan.Steps.Any(step => step.IsWritten && step.HasSecrets(kinds)),
            ["notes"] = Question.List(RestoreAnswers.Shortened(plan.Notes)),
        };

        JsonObject Row(RevertStep step)
        {
            List<string> lines =
                step.IsWritten ? [.. step.Lines(kinds, question.Has("reveal")).SelectMany(ValueAnswers.Wrap)] : [];
            var hasChanged = skipped.Contains(step.Key);
            return new()
            {
                ["key"] = UrlKey.Of(step.Key),
                ["id"] = LineOf(step),
                ["action"] = hasChanged ? "conflict" : step.Word,
                ["notes"] = hasChanged
                    ? "it has changed since the dry run, and stays as it is"
                    : ValueAnswers.Cut(string.Join("; ", step.Notes)),
                ["lines"] = Question.List(lines.Take(hasChanged ? 0 : LinesPerRowMax)),
                ["moreLines"] = hasChanged ? 0 : Math.Max(0, lines.Count - LinesPerRowMax),
            };
        }
    }
}

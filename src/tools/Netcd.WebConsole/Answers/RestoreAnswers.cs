using System.Buffers.Binary;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Guarding;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;
using Netcd.Live;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>Brings a key, a prefix or a namespace back, as <c>undelete</c> and <c>k8s restore</c> do.</summary>
/// <remarks>
/// A write needs the digest of a dry run, and is refused if another dry run now gives another one. Once it has begun,
/// closing the page does not stop it.
/// </remarks>
internal sealed class RestoreAnswers(Question question, ClusterSource cluster)
{
    private const int RowsMax = 500;
    private const int NotesMax = 50;

    private const string ServiceNote =
        "For services, the API server's records of addresses and node ports are updated too.";

    private static readonly TimeSpan ProgressPause = TimeSpan.FromMilliseconds(500);

    private readonly JsonArray _rows = [];
    private readonly List<string> _notes = [];
    private byte[] _digest = [];
    private long _found;

    private string Namespace => question.Text("namespace");

    private bool IsFromBackup => question.Has("backup");

    // A plan keeps its token for the write, which only the console's end may stop.
    private CancellationToken End => question.Has("plan") ? question.Stop : question.Cancellation;

    private long Revision => question.Revision;

    private bool IsOneMoment => Revision > 0 || question.Source is FileSource { HasMoment: true };

    public static async Task PlanAsync(Question question, ClusterSource cluster)
    {
        var plan = new RestoreAnswers(question, cluster);
        var (source, target) = await OpenAsync(question, cluster);
        await plan.PrepareAsync(source, target);
        await question.SendAsync(plan.Json(), plan.Command(target, writes: false));
    }

    public static async Task WriteAsync(Question question, ClusterSource cluster)
    {
        var plan = new RestoreAnswers(question, cluster);
        var (source, target) = await OpenAsync(question, cluster);
        var write = await plan.PrepareAsync(source, target);
        if (plan._found == 0 || Convert.ToHexStringLower(plan._digest) != question.Text("plan"))
        {
            throw new RefusalException(
                StatusCodes.Status409Conflict, "changed",
                "the result of the dry run has changed, so nothing was written");
        }

        target.Tally.Planned = plan._found;
        await WriteAsync(question, target, write);
        var answer = plan.Json();
        (answer["restored"], answer["skipped"]) = (target.Restored, target.Skipped.Count);
        await question.SendAsync(answer, plan.Command(target, writes: true));
    }

    /// <summary>Runs a write, and reports its progress. If it ends early, the error says what it has written.</summary>
    public static async Task WriteAsync(Question question, KeyRestorer target, Func<Task> write)
    {
        var shown = Stopwatch.GetTimestamp();
        target.OnWritten = async written =>
        {
            if (Stopwatch.GetElapsedTime(shown) >= ProgressPause)
            {
                // The write goes on if the page is closed.
                shown = Stopwatch.GetTimestamp();
                await question.SendLineAsync("progress", written)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        };
        try
        {
            await write();
        }
        catch (Exception problem) when (
            problem is StoreReadException or OperationCanceledException && !target.Tally.IsEmpty)
        {
            throw new RefusalException(
                StatusCodes.Status502BadGateway, RefusalException.Partial,
                $"{(problem is StoreReadException ? problem.Message : "the console was stopped")}. {target.Tally} "
                + "A new dry run lists the rest. To undo the write, revert these keys to revision "
                + $"{target.Tally.RevisionBefore}, and delete restored objects with kubectl");
        }
    }

    public static async Task<(IStoreReader Source, KeyRestorer Target)> OpenAsync(
        Question question, ClusterSource cluster)
    {
        var source = await question.BorrowAsync(isScan: true);
        var live = question.Has("backup") ? await cluster.BorrowAsync(question) : source;
        return (source, new KeyRestorer((ClusterReader)live));
    }

    public static KeySpan SpanOf(Question question) =>
        question.Bytes("prefix") is { Length: > 0 } prefix ? KeySpan.Prefix(prefix) : KeySpan.Single(question.Key());

    public static IEnumerable<string> Shortened(IReadOnlyList<string> notes) => notes.Count <= NotesMax
        ? notes
        : [.. notes.Take(NotesMax / 2), $"({notes.Count - NotesMax} more)", .. notes.TakeLast(NotesMax / 2)];

    // Makes the dry run, and returns the write.
    private Task<Func<Task>> PrepareAsync(IStoreReader source, KeyRestorer target) =>
        Namespace.Length > 0 ? PrepareNamespaceAsync(source, target) : PrepareKeysAsync(source, target);

    private async Task<Func<Task>> PrepareKeysAsync(IStoreReader source, KeyRestorer target)
    {
        var span = SpanOf(question);
        var state = await source.GetStateAsync(question.Cancellation);
        state = Revision == 0 ? state : state with { Revision = Revision };
        var guard = new ObjectGuard(target.Reader, () => cluster.Objects.Kinds, cluster.Objects.Encryption);
        var objects = new DeletedObjects(source, target, guard, Note);
        var dry = new Undeletion(source, target, span, objects)
        {
            IsFromBackup = IsFromBackup,
            IsOneMoment = IsOneMoment,
        };
        var shown = new HashSet<UInt128>();
        await foreach (var (key, deletedAt, _, notes) in dry.RunAsync(state, End))
        {
            string[] facts =
            [
                HumanBytes.Format((ulong)key.Value.Length), $"the value of revision {key.ModRevision}",
                .. deletedAt == 0 ? Array.Empty<string>() : [$"deleted at revision {deletedAt}"],
                .. notes,
            ];
            Add(key, VisibleText.Of(key.Key.Span), "restore", string.Join("; ", facts));
            if (question.Has("plan") && !dry.IsObject(key))
            {
                shown.Add(Fingerprint(key));
            }
        }

        if (dry.LeaseNote is { } note)
        {
            Note(note);
        }

        // The plan has the objects. The values of other keys are read again, because they may not fit into memory.
        return async () =>
        {
            var run = new Undeletion(source, target, span, new DeletedObjects(source, target, guard, Note))
            {
                Writes = true,
                IsFromBackup = IsFromBackup,
                IsOneMoment = IsOneMoment,
                Selects = key => shown.Contains(Fingerprint(key)),
            };
            await run.RunAsync(state, End).CountAsync(End);
            await objects.WriteAsync(progress: null, End);
        };
    }

    private static UInt128 Fingerprint(StoredKey key) => BinaryPrimitives.ReadUInt128LittleEndian(
        SHA256.HashData([.. BitConverter.GetBytes(key.ModRevision), .. key.Key.Span]));

    private async Task<Func<Task>> PrepareNamespaceAsync(IStoreReader store, KeyRestorer target)
    {
        if (Namespace.Contains('/', StringComparison.Ordinal))
        {
            throw RefusalException.Invalid("the name of a namespace has no slash");
        }

        var keys = cluster.Objects.Encryption;
        var registry = await ObjectAnswers.OpenAsync(question, new DecryptingReader(store, keys), Revision);
        var restore = await NamespaceRestore.PlanAsync(registry, Namespace, (target, keys), isAll: false, Note, End);
        foreach (var step in restore.Plan.Steps.OrderBy(static step => step.Outcome is not RestoreOutcome.Refused)
            .ThenBy(static step => !step.IsWritten))
        {
            Add(step.Item.Stored with { Value = step.Value }, step.Item.Title, step.Action, step.Remark);
        }

        restore.Remarks().ToList().ForEach(Note);
        await restore.TellOfMissingAsync(End);
        return () => restore.Plan.WriteAsync(progress: null, Note, End);
    }

    private void Add(StoredKey key, string title, string action, string notes)
    {
        if (action == "restore")
        {
            _found++;

            // Not the value itself, which differs each time if it is encrypted anew.
            var step = $"{Fingerprint(key)} {key.Value.Length} {notes}";
            _digest = SHA256.HashData([.. _digest, .. Encoding.UTF8.GetBytes(step)]);
            if (key.Key.Span.IndexOf("/services/specs/"u8) >= 0 && !_notes.Contains(ServiceNote))
            {
                Note(ServiceNote);
            }
        }

        if (_rows.Count < RowsMax)
        {
            _rows.Add((JsonNode)new JsonArray(ValueAnswers.Cut(title), action, ValueAnswers.Cut(notes)));
        }
    }

    private void Note(string text) => _notes.Add(text);

    private JsonObject Json() => new()
    {
        ["rows"] = _rows,
        ["hasMore"] = _rows.Count == RowsMax,
        ["found"] = _found,
        ["notes"] = Question.List(Shortened(_notes)),
        ["plan"] = Convert.ToHexStringLower(_digest),
    };

    private string? Command(KeyRestorer target, bool writes) => cluster.Command(
        Line(question, IsFromBackup ? cluster.Backup : null).Flags(writes ? ["--yes"] : []), target.ClusterId);

    /// <summary>Returns the command of <c>etcdctl</c> for a dry run from a backup, or else from the cluster.</summary>
    public static ShellLine Line(Question question, FileSource? backup)
    {
        var (space, settings) = (question.Text("namespace"), question.Source.Objects);
        var line = space.Length > 0
            ? new ShellLine("k8s restore").Flag("--namespace", space).Flag("--prefix", settings.Prefix)
            : question.Bytes("prefix") is { Length: > 0 } prefix
                ? new ShellLine("undelete").Argument(prefix).Flags(["--prefix"])
                : new ShellLine("undelete").Argument(question.Key());
        return line.Flag("--rev", question.Revision).Flags(backup?.Flags ?? []).Flags(settings.Flags);
    }
}

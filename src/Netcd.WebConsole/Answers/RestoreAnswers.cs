using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;
using Netcd.Live;
using Netcd.Offline.Continuous;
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

    private readonly JsonArray _rows = [];
    private readonly List<string> _notes = [];
    private byte[] _digest = [];
    private long _found;

    private string Namespace => question.Text("namespace");

    private bool IsFromBackup => question.Has("backup");

    // Only a continuous backup has moments for keys. From other stores, a key comes back with its last value.
    private long Revision =>
        Namespace.Length > 0 || question.Source is FileSource { Store: BackupReader } ? question.Revision : 0;

    public static async Task PlanAsync(Question question, ClusterSource cluster)
    {
        var plan = new RestoreAnswers(question, cluster);
        var (source, target) = await plan.OpenAsync();
        await plan.PrepareAsync(source, target);
        await question.SendAsync(plan.Json(), plan.Command(writes: false));
    }

    public static async Task WriteAsync(Question question, ClusterSource cluster)
    {
        if (!cluster.AllowsWrites)
        {
            throw new RefusalException(
                StatusCodes.Status403Forbidden, "forbidden", "the console only reads: start it with --allow-write");
        }

        var plan = new RestoreAnswers(question, cluster);
        var (source, target) = await plan.OpenAsync();
        var write = await plan.PrepareAsync(source, target);
        if (plan._found == 0 || Convert.ToHexStringLower(plan._digest) != question.Text("plan"))
        {
            throw new RefusalException(
                StatusCodes.Status409Conflict, "changed",
                "the result of the dry run has changed, so nothing was written");
        }

        try
        {
            await write();
        }
        finally
        {
            cluster.Answers.Clear();
        }

        var answer = plan.Json();
        (answer["restored"], answer["skipped"]) = (target.Restored, target.Skipped.Count);
        await question.SendAsync(answer, plan.Command(writes: true));
    }

    private async Task<(IStoreReader Source, KeyRestorer Target)> OpenAsync()
    {
        var source = await question.BorrowAsync(isScan: true);
        return (source, new KeyRestorer((ClusterReader)(IsFromBackup ? await cluster.BorrowAsync(question) : source)));
    }

    // Makes the dry run, and returns the write.
    private Task<Func<Task>> PrepareAsync(IStoreReader source, KeyRestorer target) =>
        Namespace.Length > 0 ? PrepareNamespaceAsync(source, target) : PrepareKeysAsync(source, target);

    private async Task<Func<Task>> PrepareKeysAsync(IStoreReader source, KeyRestorer target)
    {
        var span = question.Bytes("prefix") is { Length: > 0 } prefix
            ? KeySpan.Prefix(prefix)
            : KeySpan.Single(question.Key());
        var state = await source.GetStateAsync(question.Cancellation);
        state = Revision == 0 ? state : state with { Revision = Revision };
        await foreach (var (key, deletedAt, notes) in Create(Note, writes: false).Run.RunAsync(
            state, question.Cancellation))
        {
            string[] facts =
            [
                HumanBytes.Format((ulong)key.Value.Length),
                deletedAt == 0 ? $"written at revision {key.ModRevision}" : $"deleted at revision {deletedAt}",
                .. key.Lease == 0 ? Array.Empty<string>() : ["comes back without its lease"], .. notes,
            ];
            Add(key, VisibleText.Of(key.Key.Span), "restore", string.Join("; ", facts));
        }

        // The same state as in the dry run, so that no key that was deleted since then comes back unseen.
        return async () =>
        {
            var (run, objects) = Create(static _ => { }, writes: true);
            await run.RunAsync(state, question.Stop).CountAsync(question.Stop);
            await objects.WriteAsync(progress: null, question.Stop);
        };

        (Undeletion Run, DeletedObjects Objects) Create(Action<string> note, bool writes)
        {
            var objects =
                new DeletedObjects(source, target, () => cluster.Objects.Kinds, cluster.Objects.Encryption, note);
            var run = new Undeletion(source, target, span, objects)
            {
                Writes = writes,
                IsFromBackup = IsFromBackup,
                IsOneMoment = Revision > 0,
            };
            return (run, objects);
        }
    }

    private async Task<Func<Task>> PrepareNamespaceAsync(IStoreReader store, KeyRestorer target)
    {
        if (Namespace.Contains('/', StringComparison.Ordinal))
        {
            throw RefusalException.Invalid("the name of a namespace has no slash");
        }

        var keys = cluster.Objects.Encryption;
        var registry = await ObjectAnswers.OpenAsync(question, new DecryptingReader(store, keys), Revision);
        var end = question.Has("plan") ? question.Stop : question.Cancellation;
        var restore = await NamespaceRestore.PlanAsync(registry, Namespace, (target, keys), isAll: false, Note, end);
        foreach (var step in restore.Plan.Steps.OrderBy(static step => step.Outcome is not RestoreOutcome.Refused)
            .ThenBy(static step => !step.IsWritten))
        {
            Add(step.Item.Stored, step.Item.Title, step.Action, step.Remark);
        }

        restore.Remarks().ToList().ForEach(Note);
        await restore.TellOfMissingAsync(end);
        return () => restore.Plan.WriteAsync(progress: null, Note, question.Stop);
    }

    private void Add(StoredKey key, string title, string action, string notes)
    {
        if (action == "restore")
        {
            _found++;
            _digest = SHA256.HashData([.. _digest, .. BitConverter.GetBytes(key.ModRevision), .. key.Key.Span]);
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
        ["notes"] = Question.List(
            _notes.Count <= NotesMax
                ? _notes
                : [.. _notes[..(NotesMax / 2)], $"({_notes.Count - NotesMax} more)", .. _notes[^(NotesMax / 2)..]]),
        ["plan"] = Convert.ToHexStringLower(_digest),
    };

    private string? Command(bool writes) => cluster.Command(
        Line(question, IsFromBackup ? cluster.Backup : null).Flags(writes ? ["--yes"] : []));

    /// <summary>Returns the command of <c>etcdctl</c> for a dry run from a backup, or else from the cluster.</summary>
    public static ShellLine Line(Question question, FileSource? backup)
    {
        var (space, settings) = (question.Text("namespace"), question.Source.Objects);
        var line = space.Length > 0
            ? new ShellLine("k8s restore").Flag("--namespace", space).Flag("--prefix", settings.Prefix)
                .Flag("--rev", question.Revision)
            : question.Bytes("prefix") is { Length: > 0 } prefix
                ? new ShellLine("undelete").Argument(prefix).Flags(["--prefix"])
                : new ShellLine("undelete").Argument(question.Key());
        var hasMoment = space.Length == 0 && question.Revision > 0 && backup?.Store is BackupReader;
        var flags = backup?.Flags.Where(flag => !hasMoment || !flag.StartsWith("--to-", StringComparison.Ordinal));
        return line.Flags(flags ?? []).Flag("--to-revision", hasMoment ? question.Revision : 0).Flags(settings.Flags);
    }
}

using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Netcd.Inspect.Cluster.Guarding;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;
using Netcd.Live;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>Creates, edits or deletes one key.</summary>
/// <remarks>
/// The parameter <c>seen</c> is the revision of the value that the user has seen, and 0 for a new key. The body is the
/// new text. A write needs the digest of its difference, and fails if the key has changed since it was seen.
/// </remarks>
internal sealed class EditAnswers(Question question, ClusterSource cluster)
{
    private readonly byte[] _key = question.Key();
    private readonly long _seen = question.Number("seen");
    private readonly bool _isDeletion = question.Has("delete");

    /// <summary>The text for the editor. That of a secret comes only if it is asked for.</summary>
    public async Task DraftAsync()
    {
        var reader = await OpenAsync();
        var key = await reader.FindAsync(_key, 0, question.Cancellation)
            ?? throw RefusalException.Missing("the key does not exist");
        var edit = await EditAsync(reader, key);
        var shown = new ShownValue(edit.Present, question);
        await question.SendAsync(
            new()
            {
                ["seen"] = key.ModRevision,
                ["isSecret"] = shown.IsSecret,
                ["content"] = shown.IsHidden ? null : edit.Value.Text.Replace("\r\n", "\n", StringComparison.Ordinal),
                ["note"] = edit.Advice,
            },
            cluster.Command(new ShellLine("edit").Argument(_key).Flags(cluster.Objects.Flags), reader.ClusterId));
    }

    public async Task PlanAsync()
    {
        var (reader, present, plan) = await PrepareAsync();
        var before = present is null ? null : new ShownValue(present, question);
        var answer = ValueAnswers.Sides(before, _isDeletion ? null : new(plan.Wanted, question), wraps: true);
        answer["plan"] = DigestOf(plan);
        answer["isSame"] = plan.IsSame;
        answer["notes"] = Question.List([.. plan.Risks, .. plan.Notes]);
        answer["note"] = !await IsOfKubernetesAsync(reader) ? null
            : _isDeletion ? "Kubernetes runs no finalizers for an object that is deleted here. Prefer kubectl."
            : "The API server does not check this change. Prefer kubectl.";
        await question.SendAsync(answer, command: null);
    }

    public async Task WriteAsync()
    {
        var (reader, _, plan) = await PrepareAsync();
        if (DigestOf(plan) != question.Text("plan"))
        {
            throw RefusalException.Invalid("this is not the change whose difference was shown");
        }

        var write = new GuardedWrite(_key, _seen) { Value = plan.Wanted.Value, IsDeletion = _isDeletion };
        if (!await new KeyRestorer(reader).TryWriteAsync(write, question.Stop))
        {
            throw Conflict("somebody else has just changed the key");
        }

        await question.SendAsync([], command: null);
    }

    private static RefusalException Conflict(string reason) =>
        new(StatusCodes.Status409Conflict, "conflict", $"{reason}, so nothing was written");

    // Not the stored bytes, which differ each time if they are encrypted.
    private string DigestOf(EditPlan plan) => Convert.ToHexStringLower(SHA256.HashData(
        [.. Encoding.ASCII.GetBytes($"{_seen} {_isDeletion} {_key.Length} "), .. _key, .. plan.Wanted.Readable.Span]));

    private ObjectGuard GuardOf(ClusterReader reader) =>
        new(reader, () => cluster.Objects.Kinds, cluster.Objects.Encryption);

    private async Task<ClusterReader> OpenAsync() => question.Has("backup")
        ? throw RefusalException.Invalid("a backup cannot be changed")
        : (ClusterReader)await question.BorrowAsync(isScan: false);

    // A browser's editor turns every line end into a line feed.
    private async Task<KeyEdit> EditAsync(ClusterReader reader, StoredKey key)
    {
        var edit = await KeyEdit.OpenAsync(GuardOf(reader), reader, key, question.Cancellation);
        var text = edit.Value.Text.AsSpan();
        return !text.Contains('\r') || (text.Count('\r') == text.Count("\r\n") && text.Count('\r') == text.Count('\n'))
            ? edit
            : throw RefusalException.Invalid("the value has mixed line ends, which a browser would change");
    }

    private async Task<(ClusterReader Reader, StoredKey? Present, EditPlan Plan)> PrepareAsync()
    {
        var body = await question.ReadBodyAsync();
        var reader = await OpenAsync();
        var present = await reader.FindAsync(_key, 0, question.Cancellation);
        if ((present?.ModRevision ?? 0) != _seen)
        {
            throw Conflict(present is null ? "somebody else has deleted the key"
                : _seen == 0 ? "the key exists already"
                : $"somebody else has changed the key at revision {present.ModRevision}");
        }

        if (!Utf8.IsValid(body) || (_isDeletion && present is null))
        {
            throw RefusalException.Invalid(_isDeletion ? "the key does not exist" : "the text is not UTF-8");
        }

        var created = new StoredKey(_key, _isDeletion ? default : body, 0, 0, 0, 0);
        if (_isDeletion && present is not null)
        {
            var item = await GuardOf(reader).IdentifyAsync(present, question.Cancellation);
            var risks = item is null ? [] : ObjectGuard.Skipped(item).Select(static one => $"The deletion {one}.");
            return (reader, item?.Stored ?? present, new EditPlan(created, IsSame: false, [], [.. risks]));
        }

        // One value that the API server cannot decode stops all lists of its kind.
        var edit = present is null ? null : await EditAsync(reader, present);
        if (edit is not { Value.IsObject: true } && await IsOfKubernetesAsync(reader))
        {
            throw RefusalException.Invalid(present is null
                ? "this key belongs to Kubernetes: create the object with kubectl"
                : "this key belongs to Kubernetes, but has no object: revert it, or delete it");
        }

        if (edit is null)
        {
            return (reader, null, new EditPlan(created, IsSame: false, [], []));
        }

        var text = Encoding.UTF8.GetString(body);
        text = edit.Value.Text.AsSpan().Contains('\r') ? text.Replace("\n", "\r\n", StringComparison.Ordinal) : text;
        return (reader, edit.Present, await edit.PlanAsync(text, isExact: true, question.Cancellation));
    }

    // Other programs use the folder /registry too, but have no namespaces in it.
    private async Task<bool> IsOfKubernetesAsync(ClusterReader reader)
    {
        var prefix = new[] { cluster.Objects.Prefix, cluster.FoundPrefix, RegistryKey.DefaultPrefix }.OfType<string>()
            .Select(static one => Encoding.UTF8.GetBytes($"/{one.Trim('/')}/"))
            .FirstOrDefault(one => _key.AsSpan().StartsWith(one));
        try
        {
            return prefix is not null && (await reader.ReadPageAsync(
                KeySpan.Prefix((byte[])[.. prefix, .. "namespaces/"u8]), 0, limit: 0, question.Cancellation)).Count > 0;
        }
        catch (StoreReadException problem) when (problem.IsDenied)
        {
            return true;
        }
    }
}

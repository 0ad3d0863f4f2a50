using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;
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
        var (editable, shown) = (Editable(key), new ShownValue(key, question));
        await question.SendAsync(
            new()
            {
                ["seen"] = key.ModRevision,
                ["isSecret"] = shown.IsSecret,
                ["content"] = shown.IsHidden ? null : editable.Text.Replace("\r\n", "\n", StringComparison.Ordinal),
            },
            shown.IsDecrypted ? null : cluster.Command(new ShellLine("edit").Argument(_key), reader.ClusterId));
    }

    public async Task PlanAsync()
    {
        var (reader, present, write) = await PrepareAsync();
        ShownValue? Shown(StoredKey? key) =>
            key is null ? null : new ShownValue(cluster.Objects.Encryption?.Decrypt(key) ?? key, question);
        var before = Shown(present);
        var after = Shown(_isDeletion ? null : new(_key, write.Value, 0, 0, 0, 0));
        var answer = ValueAnswers.Sides(before, after, wraps: true);
        answer["plan"] = DigestOf(write);
        answer["isSame"] = !_isDeletion && present is not null && present.Value.Span.SequenceEqual(write.Value.Span);
        answer["note"] = !await IsOfKubernetesAsync(reader) ? null
            : _isDeletion ? "Kubernetes runs no finalizers for an object that is deleted here. Prefer kubectl."
            : "The API server does not check this change. Prefer kubectl.";
        await question.SendAsync(answer, command: null);
    }

    public async Task WriteAsync()
    {
        var (reader, _, write) = await PrepareAsync();
        if (DigestOf(write) != question.Text("plan"))
        {
            throw RefusalException.Invalid("this is not the change whose difference was shown");
        }

        if (!await new KeyRestorer(reader).TryWriteAsync(write, question.Stop))
        {
            throw Conflict("somebody else has just changed the key");
        }

        await question.SendAsync([], command: null);
    }

    private static RefusalException Conflict(string reason) =>
        new(StatusCodes.Status409Conflict, "conflict", $"{reason}, so nothing was written");

    private static string DigestOf(GuardedWrite write) => Convert.ToHexStringLower(SHA256.HashData(
    [
        .. Encoding.ASCII.GetBytes($"{write.SeenRevision} {write.IsDeletion} {write.Key.Length} "),
        .. write.Key.Span, .. write.Value.Span,
    ]));

    private async Task<ClusterReader> OpenAsync() => question.Has("backup")
        ? throw RefusalException.Invalid("a backup cannot be changed")
        : (ClusterReader)await question.BorrowAsync(isScan: false);

    // A browser's editor turns every line end into a line feed.
    private EditableValue Editable(StoredKey key)
    {
        var value = EditableValue.Read(_key, key.Value, cluster.Objects.Kinds);
        var text = value.Text.AsSpan();
        return !text.Contains('\r') || (text.Count('\r') == text.Count("\r\n") && text.Count('\r') == text.Count('\n'))
            ? value
            : throw RefusalException.Invalid("the value has mixed line ends, which a browser would change");
    }

    private async Task<(ClusterReader Reader, StoredKey? Present, GuardedWrite Write)> PrepareAsync()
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

        // One value that the API server cannot decode stops all lists of its kind.
        var editable = _isDeletion || present is null ? null : Editable(present);
        if (!_isDeletion && editable is not { IsObject: true } && await IsOfKubernetesAsync(reader))
        {
            throw RefusalException.Invalid(present is null
                ? "this key belongs to Kubernetes: create the object with kubectl"
                : "this key belongs to Kubernetes, but has no object: revert it, or delete it");
        }

        var value = _isDeletion ? default : editable is null ? body : Encode(editable, Encoding.UTF8.GetString(body));
        return (reader, present, new GuardedWrite(_key, _seen) { Value = value, IsDeletion = _isDeletion });
    }

    private static ReadOnlyMemory<byte> Encode(EditableValue value, string text) => value.Encode(
        value.Text.AsSpan().Contains('\r') ? text.Replace("\n", "\r\n", StringComparison.Ordinal) : text,
        isExact: true);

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

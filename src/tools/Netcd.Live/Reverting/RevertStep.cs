using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;
using Netcd.Kubernetes;

namespace Netcd.Live.Reverting;

/// <summary>What a revert does to one key.</summary>
/// <param name="Action">Whether and how it is written.</param>
/// <param name="Present">The key in the cluster, decrypted if possible; null if it does not exist.</param>
/// <param name="Wanted">The key with the value and the lease that it gets, in the same way; null for none.</param>
/// <param name="Notes">What the user should know, or why the key is not written.</param>
public sealed record RevertStep(
    RevertAction Action, StoredKey? Present, StoredKey? Wanted, IReadOnlyList<string> Notes)
{
    // At least one of them exists.
    public ReadOnlyMemory<byte> Key => (Present ?? Wanted)!.Key;

    public bool IsWritten => Action is not (RevertAction.Keep or RevertAction.Refuse);

    /// <summary>The action in one word.</summary>
    public string Word => Action.ToString().ToLowerInvariant();

    public bool HasSecrets(KindTable kinds) => new[] { Present, Wanted }.Any(
        one => one is not null && SecretValues.HasSecrets(Key.Span, ValueContent.Read(one.Readable, kinds)));

    /// <summary>Describes how the key changes, from its present state to the wanted one.</summary>
    public IEnumerable<string> Lines(KindTable kinds, bool showsSecrets)
    {
        var (before, after) = (Content(Present), Content(Wanted));
        if (after is null || Wanted is null)
        {
            return [$"- {before?.Summary}"];
        }

        List<string> lines =
            [.. showsSecrets ? ValueDifference.Lines(before, after) : SecretValues.Changes(Key.Span, before, after)];
        return [.. ValueDifference.OfLeases(Present, Wanted), .. lines.Count > 0 ? lines : [$"+ {after.Summary}"]];

        ValueContent? Content(StoredKey? key) => key is null ? null : ValueContent.Read(key.Readable, kinds);
    }
}

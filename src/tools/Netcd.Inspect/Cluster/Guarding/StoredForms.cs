using Netcd.Base;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Guarding;

/// <summary>
/// Makes the bytes that are written. If the API server cannot decrypt one value, it cannot list any object of that
/// resource, in any namespace.
/// </summary>
/// <param name="live">The cluster.</param>
/// <param name="config">The user's keys; null if there are none.</param>
internal sealed class StoredForms(LiveCluster live, EncryptionConfig? config)
{
    private const string Advice = "One value that the API server cannot read stops all lists of its resource. Give "
        + "--encryption-config with the API server's providers first and the backup's after them, or use k8s export";

    private const string NewKeyAdvice =
        ". If the API server has just got this configuration, write one such object with kubectl first";

    private bool? _isOtherCluster;

    /// <summary>Makes and checks the values. Returns warnings.</summary>
    /// <param name="source">The store that the objects are from.</param>
    /// <param name="written">Gives the steps that are still to be written, each time that it is read.</param>
    public async Task<List<string>> PrepareAsync(IStoreReader source, IEnumerable<RestoreStep> written)
    {
        written.ToList().ForEach(step => Encode(step, keepsKey: false));
        foreach (var step in written)
        {
            await live.IfAllowedAsync(() => CheckUnreadAsync(source, step));
        }

        List<string> warnings = [];
        foreach (var alike in GroupByForm(written))
        {
            await live.IfAllowedAsync(async () => warnings.AddRange(await CheckAsync(alike) is { } one ? [one] : []));
        }

        return warnings;
    }

    /// <summary>Encodes an object if it was edited, and encrypts it as the API server would.</summary>
    /// <param name="step">The step.</param>
    /// <param name="keepsKey">Whether to store it like the present object instead.</param>
    private void Encode(RestoreStep step, bool keepsKey)
    {
        var item = step.Item;
        if (item.Problem is not null)
        {
            return;
        }

        try
        {
            var plain = item.IsEdited ? ObjectWriter.Write(item.Edit(), item.Form, live.Kinds) : item.Stored.Readable;
            var group = item.Place.Group is "" ? live.Kinds.Find(item.Place.Resource)?.Group ?? "" : item.Place.Group;
            var old = config?.KeyOf(item.Stored);
            var present = step.Present is { } other ? config?.KeyOf(other.Stored) : null;

            // Only an API server can use a plugin, so the old key stays. Without a key, the value is plain.
            var key = keepsKey ? present
                : config?.WritesWithPlugin(item.Place.Resource, group) == true ? present ?? old
                : config?.WriterOf(item.Place.Resource, group);
            step.Value = !item.IsEdited && key == old ? item.Stored.Value
                : key?.Encrypt(item.Stored.Key.Span, plain.Span) ?? plain;
        }
        catch (ObjectFormatException problem)
        {
            step.Skip(RestoreOutcome.Refused, $"it cannot be encoded: {VisibleText.Of(problem.Message)}");
        }
    }

    /// <summary>Checks values that are copied without being decrypted. Different keys often have one name.</summary>
    private async Task CheckUnreadAsync(IStoreReader source, RestoreStep step)
    {
        var item = step.Item;
        if (step.Present is { IsDamaged: false, Problem: { } problem } && LabelOf(step.Value) is null)
        {
            step.RefuseForm($"it would be written in plain text, but {problem}");
        }

        if (item.Problem is null || LabelOf(step.Value) is not { } label)
        {
            return;
        }

        var isPlugin = label.Provider == "kms";
        if (config is not null && !(isPlugin && config.HasPlugin(label.KeyName)))
        {
            step.RefuseForm($"cannot decrypt {item.Title}: {item.Problem}");
        }
        else if (_isOtherCluster ??= await live.DiffersFromAsync(source, item))
        {
            step.RefuseForm($"{item.Title} was encrypted by another cluster. " + (isPlugin
                ? "If both use the same key of the KMS plugin, undelete --all copies it"
                : Advice));
        }
    }

    /// <summary>Groups the steps that <see cref="CheckAsync"/> checks together.</summary>
    private List<List<RestoreStep>> GroupByForm(IEnumerable<RestoreStep> steps) =>
    [
        .. steps.GroupBy(step => (step.Item.Prefix, step.Item.Resource, LabelOf(step.Value), step.Item.Problem is null))
            .Select(group => group.ToList()),
    ];

    /// <summary>Compares the encryption of values with that of the live objects. Returns a warning or null.</summary>
    private async Task<string?> CheckAsync(List<RestoreStep> steps)
    {
        var (item, label) = (steps[0].Item, LabelOf(steps[0].Value));
        var (isSeen, other) = await FindAsync(item, label);
        if (other is null)
        {
            return isSeen || label is null ? null
                : $"Warning: {item.Title} is stored {Text(label)}, and no such object in the cluster is. "
                    + "The API server must have that key.";
        }

        var contrast = other.DecryptionProblem is { } problem && LabelOf(other.Value) is not { Provider: "kms" }
            ? $"cannot be decrypted: {problem}"
            : $"is stored {Text(LabelOf(other.Value))}";
        foreach (var step in steps)
        {
            // The API server may not have the file's newest key yet, but it has that of the present object.
            if (step is { Item.Problem: null, Present: { Problem: null, IsKnownKind: true } })
            {
                Encode(step, keepsKey: true);
                continue;
            }

            step.RefuseForm(
                $"{step.Item.Title} is stored {Text(label)}, but {VisibleText.Of(other.Key.Span)} in the cluster "
                + $"{contrast}. {Advice}{(config is null ? "" : NewKeyAdvice)}");
        }

        return null;
    }

    private static string Text(EncryptionLabel? label) =>
        label is null ? "in plain text" : $"with {VisibleText.Of(EncryptionText.Of(label))}";

    private EncryptionLabel? LabelOf(ReadOnlyMemory<byte> value) =>
        value.Span.StartsWith("k8s:enc:"u8) ? ObjectReader.ReadHeader(value, live.Kinds)?.Encryption : null;

    // Searches for a live object in the same form, and for one that suggests that the API server has other keys.
    private async Task<(bool IsSeen, StoredKey? Other)> FindAsync(SavedObject item, EncryptionLabel? label)
    {
        StoredKey? other = null;
        await foreach (var key in live.ReadAlikeAsync(item))
        {
            if (LabelOf(key.Value) == label && (key.DecryptionProblem is null || item.Problem is not null))
            {
                return (true, null);
            }

            other ??= key;
        }

        return (false, other);
    }
}

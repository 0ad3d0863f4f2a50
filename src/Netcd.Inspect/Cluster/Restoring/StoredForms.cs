using Netcd.CommandLine.Output;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>
/// Makes the bytes that a restore writes. If the API server cannot decrypt one value, it cannot list any object of that
/// resource, in any namespace.
/// </summary>
internal sealed class StoredForms(LiveCluster live, EncryptionConfig? config)
{
    private const string Advice = "One value that the API server cannot read stops all lists of its resource. Give "
        + "--encryption-config with the API server's keys first and the backup's after them, or use k8s export";

    /// <summary>Encodes an object if it was edited, and encrypts it as the API server would.</summary>
    public void Encode(RestoreStep step)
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
            var key = config?.WriterOf(item.Place.Resource, group) ?? old;
            if (item.IsEdited || key != old)
            {
                step.Value = key?.Encrypt(item.Stored.Key.Span, plain.Span) ?? plain;
            }
        }
        catch (ObjectFormatException problem)
        {
            step.Skip(RestoreOutcome.Refused, $"it cannot be encoded: {VisibleText.Of(problem.Message)}");
        }
    }

    /// <summary>Checks values that are copied without being decrypted. Different keys often have one name.</summary>
    /// <exception cref="StoreReadException">The API server may have another key.</exception>
    public async Task CheckUnreadAsync(IStoreReader source, IEnumerable<RestoreStep> steps)
    {
        var item = steps.FirstOrDefault(step => step.Item.Problem is not null
            && LabelOf(step.Value) is not { Provider: "kms" })?.Item;
        if (item is not null && config is not null)
        {
            throw new StoreReadException($"no object was written: cannot decrypt {item.Title}: {item.Problem}");
        }

        if (item is not null && await live.DiffersFromAsync(source, item))
        {
            throw new StoreReadException(
                $"no object was written: {item.Title} was encrypted by another cluster. {Advice}");
        }
    }

    /// <summary>Compares the encryption of the values with that of the live objects. Returns warnings.</summary>
    /// <exception cref="StoreReadException">The API server probably cannot read a value.</exception>
    public async Task<List<string>> CheckAsync(IEnumerable<RestoreStep> steps)
    {
        List<string> warnings = [];
        foreach (var step in steps.DistinctBy(step => (step.Item.Prefix, step.Item.Resource, LabelOf(step.Value))))
        {
            var label = LabelOf(step.Value);
            var (isSeen, other) = await FindAsync(step.Item, label);
            if (!isSeen && other is not null)
            {
                throw new StoreReadException(
                    $"no object was written: {step.Item.Title} is stored {Text(label)}, but "
                    + $"{VisibleText.Of(other.Key.Span)} "
                    + (other.DecryptionProblem is { } problem
                        ? $"in the cluster cannot be decrypted: {problem}"
                        : $"in the cluster is stored {Text(LabelOf(other.Value))}")
                    + $". {Advice}");
            }

            if (!isSeen && label is not null)
            {
                warnings.Add(
                    $"Warning: {step.Item.Title} is stored {Text(label)}, and no such object in the cluster is. "
                    + "The API server must have that key.");
            }
        }

        return warnings;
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

            other ??= config is null || key.DecryptionProblem is not null ? key : null;
        }

        return (false, other);
    }
}

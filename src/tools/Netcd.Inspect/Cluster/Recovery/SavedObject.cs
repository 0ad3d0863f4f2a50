using System.Text;
using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Recovery;

/// <summary>
/// An object that is to be written back. It keeps its bytes, and decodes them for each use until it is edited, because
/// decoded objects take ten times the memory.
/// </summary>
public sealed class SavedObject
{
    private readonly KindTable _kinds;
    private JsonObject? _edited;

    public SavedObject(StoredKey stored, string prefix, RegistryPlace place, KindTable kinds)
    {
        (Stored, Prefix, Place, _kinds) = (stored, prefix, place, kinds);
        var read = ObjectReader.ReadChecked(stored.Readable, kinds, out var damage);
        IsDamaged = damage is not null;
        IsKnownKind = read is { IsKnownKind: true };
        (Form, Release) = (read?.Encoding ?? ValueEncoding.Encrypted, read?.Release);
        Problem = IsDamaged ? $"it is damaged: {VisibleText.Of(damage ?? "")}"
            : read?.Encryption is { } label ? stored.DecryptionProblem ?? EncryptionText.WithoutKey(label)
            : null;
        var metadata = new ObjectPart(read?.Content)["metadata"];
        Uid = metadata["uid"].Text;
        IsMarked = metadata["deletionTimestamp"].Exists;
        Owners =
        [
            .. metadata["ownerReferences"].Items.Select(owner => new ObjectOwner(
                owner["apiVersion"].Text, owner["kind"].Text, owner["name"].Text, owner["uid"].Text,
                owner["controller"].IsTrue)),
        ];
    }

    public StoredKey Stored { get; }

    /// <summary>The API server's prefix in the key.</summary>
    public string Prefix { get; }

    public RegistryPlace Place { get; }

    public string Key => Encoding.UTF8.GetString(Stored.Key.Span);

    /// <summary>The resource, such as <c>pods</c>. It has its group if the key has it.</summary>
    public string Resource => KindTotals.NameOf(Place);

    /// <summary>Resource and name, safe for a terminal.</summary>
    public string Title => VisibleText.Of($"{Resource}/{Place.Name}");

    /// <summary>Why the content cannot be read; null if it can.</summary>
    public string? Problem { get; }

    public bool IsDamaged { get; }

    public bool IsKnownKind { get; }

    public ValueEncoding Form { get; }

    /// <inheritdoc cref="StoredObject.Release"/>
    public int? Release { get; }

    /// <summary>The unique ID; empty if the object cannot be read.</summary>
    public string Uid { get; }

    /// <summary>Whether the stored object has a <c>deletionTimestamp</c>.</summary>
    public bool IsMarked { get; }

    public IReadOnlyList<ObjectOwner> Owners { get; }

    public ObjectOwner? Controller => Owners.FirstOrDefault(owner => owner.IsController);

    public bool IsEdited => _edited is not null;

    /// <summary>What the user should know about this object.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>The content, not to be changed. It is missing if the object cannot be read.</summary>
    public ObjectPart Read() => new(_edited ?? Decode());

    /// <summary>The content to change. Changes stay. The object must be readable.</summary>
    public JsonObject Edit() => _edited ??= Copy();

    /// <summary>Returns content whose changes do not stay. The object must be readable.</summary>
    public JsonObject Copy() =>
        _edited?.DeepClone().AsObject() ?? Decode() ?? throw new InvalidOperationException(Problem);

    /// <summary>Returns the object with its changes in plain bytes. Without changes, it keeps its own bytes.</summary>
    /// <exception cref="ObjectFormatException">The content cannot be encoded.</exception>
    public SavedObject Packed(int? release = null)
    {
        var packed = With(_edited is null || JsonNode.DeepEquals(_edited, Decode())
            ? Stored
            : Stored with { Value = ObjectWriter.Write(_edited, Form, _kinds, release), Decrypted = default });
        packed.Notes.AddRange(Notes);
        return packed;
    }

    /// <summary>Returns the object in another value of the same key.</summary>
    public SavedObject With(StoredKey stored) => new(stored, Prefix, Place, _kinds);

    /// <summary>Returns the object in a key below a prefix; null if it is not the key of an object.</summary>
    public static SavedObject? At(StoredKey stored, string prefix, KindTable kinds) =>
        RegistryKey.TryParse(Encoding.UTF8.GetString(stored.Key.Span), prefix, out var place)
            ? new SavedObject(stored, prefix, place, kinds)
            : null;

    private JsonObject? Decode() => Problem is null ? ObjectReader.Read(Stored.Readable, _kinds)?.Content : null;
}

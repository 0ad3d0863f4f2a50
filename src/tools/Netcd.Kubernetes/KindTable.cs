using System.IO.Compression;
using Netcd.Kubernetes.Schema;

namespace Netcd.Kubernetes;

/// <summary>The kinds whose stored bytes can be read and written, and the names of resources.</summary>
public sealed class KindTable
{
    /// <summary>The metadata that all stored kinds have.</summary>
    internal const string MetadataType = "meta/v1.ObjectMeta";

    private static readonly Lazy<KindTable> Loaded = new(static () => new KindTable([ReadBuiltIn()]));

    private readonly string[] _texts;
    private readonly SchemaTable _schema = new();

    private KindTable(string[] texts)
    {
        _texts = texts;
        new SchemaParser(_schema).ReadLazily(texts[0]);
        foreach (var text in texts.Skip(1))
        {
            var parser = new SchemaParser(_schema);
            parser.Read(new StringReader(text));
            parser.CheckCycles();
        }

        ObjectWithMetadata.Add(new SchemaField
        {
            Number = 1,
            Name = "metadata",
            Shape = SchemaShape.Pointer,
            Value = SchemaValue.Message,
            OmitsEmpty = true,
            OmitsZero = false,
            TypeName = MetadataType,
            Type = _schema.Open(MetadataType),
        });
    }

    /// <summary>The kinds of Kubernetes itself. The table is loaded on first use.</summary>
    public static KindTable BuiltIn => Loaded.Value;

    public IReadOnlyList<ResourceName> Resources => _schema.Resources;

    /// <summary>API version and kind of all objects in the table.</summary>
    public IReadOnlyCollection<(string ApiVersion, string Kind)> Kinds => _schema.Kinds;

    /// <summary>
    /// Returns this table with more kinds, fields and resources, in the format that
    /// <c>docs/formats/kubernetes-values.md</c> describes.
    /// </summary>
    /// <exception cref="ObjectFormatException">The text is not valid; the message names the line.</exception>
    public KindTable With(TextReader more)
    {
        ArgumentNullException.ThrowIfNull(more);
        return new KindTable([.. _texts, more.ReadToEnd()]);
    }

    /// <summary>
    /// Finds a resource by the names that kubectl accepts: <c>pods</c>, <c>pod</c>, <c>po</c>, <c>deployments.apps</c>,
    /// <c>deployments.v1.apps</c>. Returns null if the name is unknown.
    /// </summary>
    public ResourceName? Find(string word)
    {
        ArgumentNullException.ThrowIfNull(word);
        word = word.ToLowerInvariant();
        var dot = word.IndexOf('.', StringComparison.Ordinal);
        var name = dot < 0 ? word : word[..dot];
        var group = dot < 0 ? null : word[(dot + 1)..];
        return Resources.FirstOrDefault(resource =>
            (resource.Plural == name || resource.Singular == name || resource.ShortNames.Contains(name))
            && (group is null || group == resource.Group || group == $"{resource.Version}.{resource.Group}"));
    }

    /// <summary>An object of which only the metadata is known.</summary>
    internal SchemaType ObjectWithMetadata { get; } = new("");

    /// <summary>An object of which no field is known.</summary>
    internal SchemaType AnyObject { get; } = new("");

    /// <summary>Returns the type of an object; null if its kind is not in the table.</summary>
    internal SchemaType? FindType(string apiVersion, string kind) => (apiVersion, kind) switch
    {
        // These versions borrow the message of another package.
        ("resource.k8s.io/v1alpha1" or "resource.k8s.io/v1alpha2", "Status") => _schema.Find("v1", kind),
        _ => _schema.Find(apiVersion, kind),
    };

    private static string ReadBuiltIn()
    {
        using var packed = typeof(KindTable).Assembly.GetManifestResourceStream("kinds.txt.gz")!;
        using var text = new StreamReader(new GZipStream(packed, CompressionMode.Decompress));
        return text.ReadToEnd();
    }
}

namespace Netcd.Kubernetes.Schema;

/// <summary>One field of a protobuf message, and how it appears in JSON.</summary>
internal sealed class SchemaField
{
    public required int Number { get; init; }

    /// <summary>The name in JSON; <c>.</c> if the fields of the message appear in place of this field.</summary>
    public required string Name { get; init; }

    public required SchemaShape Shape { get; init; }

    public required SchemaValue Value { get; init; }

    /// <summary>Whether JSON leaves the field out if it is empty: zero, no text, or no items.</summary>
    public required bool OmitsEmpty { get; init; }

    /// <summary>Whether JSON also leaves the field out if it is a time or a message without content.</summary>
    public required bool OmitsZero { get; init; }

    /// <summary>The name of the message in the table; empty for other values.</summary>
    public required string TypeName { get; init; }

    /// <summary>Not null for messages, once the table is linked.</summary>
    public SchemaType? Type { get; set; }

    /// <summary>The releases in which the field has this form.</summary>
    public ReleaseSpan Releases { get; init; } = ReleaseSpan.All;

    /// <summary>The form that the field had before; null if it had no other.</summary>
    public SchemaField? Older { get; set; }

    public bool IsInline => Name == ".";

    /// <summary>Whether Kubernetes has removed the field from a message that still exists.</summary>
    public bool IsRemoved => Releases.Last != ReleaseSpan.Newest;

    /// <summary>Whether each release that has the field stores it, also if it is not set.</summary>
    public bool IsAlwaysStored => Shape == SchemaShape.Single && Value is not (SchemaValue.Bytes or SchemaValue.Texts);

    /// <summary>Returns the form that is nearest to a release.</summary>
    public SchemaField In(int release) => Older is { } older && release < Releases.First ? older.In(release) : this;

    public bool ExistsIn(int release) => In(release).Releases.First <= release && release <= Releases.Last;
}

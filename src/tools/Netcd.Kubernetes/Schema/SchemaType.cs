namespace Netcd.Kubernetes.Schema;

/// <summary>A protobuf message in the table.</summary>
internal sealed class SchemaType(string name)
{
    private Lazy<SortedList<int, SchemaField>>? _fields;
    private Dictionary<string, SchemaField>? _byName;

    /// <summary>Package and name, such as <c>core/v1.PodSpec</c>.</summary>
    public string Name => name;

    /// <summary>
    /// Whether JSON has only one field in place of the message: the list if it has items, or the message, or the bool.
    /// </summary>
    public bool IsEither { get; set; }

    /// <summary>The fields in the order of their numbers.</summary>
    public IList<SchemaField> Fields => ByNumber.Values;

    private SortedList<int, SchemaField> ByNumber => (_fields ??= new Lazy<SortedList<int, SchemaField>>([])).Value;

    /// <summary>Gives a new type its fields, which are read when they are first needed.</summary>
    public void Defer(Func<IEnumerable<SchemaField>> read) => _fields = new Lazy<SortedList<int, SchemaField>>(() =>
    {
        var fields = new SortedList<int, SchemaField>();
        foreach (var field in read())
        {
            Add(fields, field);
        }

        return fields;
    });

    /// <summary>Adds a field, in place of one with the same number, unless that is its older form.</summary>
    public void Add(SchemaField field) => Add(ByNumber, field);

    /// <summary>Index of a field in <see cref="Fields"/>; negative if the type has no field with this number.</summary>
    public int IndexOf(int number)
    {
        // Most types number their fields from 1 without gaps.
        var guess = number - 1;
        var fields = ByNumber;
        return guess < fields.Count && fields.GetKeyAtIndex(guess) == number ? guess : fields.IndexOfKey(number);
    }

    /// <summary>
    /// Finds a field by its name in JSON. For a name from an inline message, returns the field with that message.
    /// </summary>
    public SchemaField? Find(string jsonName)
    {
        var names = _byName ?? NameFields();
        return names.GetValueOrDefault(jsonName);
    }

    /// <summary>Whether writing this message leads to a field without going deeper into the object.</summary>
    public bool AlwaysContains(SchemaField wanted)
    {
        var seen = new HashSet<SchemaType> { this };
        var waiting = new Stack<SchemaType>(seen);
        while (waiting.TryPop(out var type))
        {
            foreach (var field in type.Fields.Where(type.IsAlwaysWritten))
            {
                if (field == wanted)
                {
                    return true;
                }

                if (field.Type is { } inner && seen.Add(inner))
                {
                    waiting.Push(inner);
                }
            }
        }

        return false;
    }

    private static void Add(SortedList<int, SchemaField> fields, SchemaField field)
    {
        if (fields.TryGetValue(field.Number, out var known) && known.Releases.Last < field.Releases.First
            && (known.Name, known.Value, known.TypeName) == (field.Name, field.Value, field.TypeName))
        {
            field.Older = known;
        }

        fields[field.Number] = field;
    }

    private bool IsAlwaysWritten(SchemaField field) =>
        field.IsInline
        || field.Shape == SchemaShape.Single
        || (IsEither && field is { Shape: SchemaShape.Pointer, Type.IsEither: true });

    // Two threads may do this at the same time. They get equal results.
    private Dictionary<string, SchemaField> NameFields()
    {
        var names = new Dictionary<string, SchemaField>(StringComparer.Ordinal);
        foreach (var field in Fields)
        {
            IEnumerable<string> known = field.IsInline ? field.Type!.NameFields().Keys : [field.Name];
            foreach (var jsonName in known)
            {
                names[jsonName] = field;
            }
        }

        return _byName = names;
    }
}

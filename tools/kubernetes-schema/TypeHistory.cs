using System.Globalization;
using System.Text;

namespace Netcd.KubernetesSchema;

/// <summary>A message with the fields of all releases, which are added from the newest to the oldest.</summary>
internal sealed class TypeHistory(TableType newest, int lastRelease)
{
    // The forms of each field, the newest first.
    private readonly List<List<FieldSpan>> _fields = [];
    private int _firstRelease = int.MaxValue;

    public TableType Newest => newest;

    public int FieldCount => _fields.Count;

    public void Reach(int release) => _firstRelease = release;

    /// <summary>
    /// Adds a release's field, and returns it. A message that was renamed later gets its newest name.
    /// </summary>
    /// <exception cref="InvalidDataException">The table cannot express how the field has changed.</exception>
    public TableField Add(TableField field, int release)
    {
        var forms = _fields.Find(other => other[0].Field.Number == field.Number);
        if (forms is null)
        {
            if (field.Name is not ("." or "-") && _fields.Exists(other => other[0].Field.Name == field.Name))
            {
                throw Unsupported(field, release);
            }

            _fields.Add([new FieldSpan(field, release, release)]);
            return field;
        }

        var later = forms[^1].Field;
        field = field.IsMessage && later.IsMessage ? field with { Type = later.Type } : field;
        if (field == later)
        {
            forms[^1] = forms[^1] with { First = release };
        }
        else if ((field.Name, field.Type) == (later.Name, later.Type)
            && field.Shape.TrimStart('*') == later.Shape.TrimStart('*'))
        {
            forms.Add(new FieldSpan(field, release, release));
        }
        else
        {
            throw Unsupported(field, release);
        }

        return field;
    }

    public void Write(StringBuilder text)
    {
        text.Append(CultureInfo.InvariantCulture, $"{newest.Word} {newest.Name}\n");
        foreach (var forms in _fields)
        {
            foreach (var (field, first, last) in Enumerable.Reverse(forms))
            {
                // The first release matters only if a reader could invent the field.
                var hasFirst = first > _firstRelease && (field.IsAlwaysPresent || forms.Count > 1);
                var span = TableText.Span(hasFirst ? first : null, last < lastRelease ? last : null);
                var own = $"{newest.Package}.";
                var type = field.Type.StartsWith(own, StringComparison.Ordinal) ? field.Type[own.Length..] : field.Type;
                text.Append(
                    CultureInfo.InvariantCulture,
                    $"{field.Number} {field.Name}{field.Omits} {field.Shape}{type}{span}\n");
            }
        }
    }

    private InvalidDataException Unsupported(TableField field, int release) =>
        new($"{newest.Package}.{newest.Name}.{field.Name} got another name, number or type after 1.{release}");
}

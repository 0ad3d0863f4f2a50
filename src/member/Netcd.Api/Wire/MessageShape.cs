using Netcd.Base;

namespace Netcd.Api.Wire;

/// <summary>
/// The fields of a message type, for <see cref="WireCheck"/> and <see cref="CanonicalForm"/>. Created once at the
/// start.
/// </summary>
internal sealed class MessageShape
{
    private readonly List<FieldShape> _fields = [];
    private FieldShape?[] _byNumber = [];

    public MessageShape(string name, params FieldShape[] fields)
    {
        Name = name;
        foreach (var field in fields)
        {
            Add(field);
        }
    }

    /// <summary>The message's name without its package, as in error texts.</summary>
    public string Name { get; }

    /// <summary>The fields in ascending order.</summary>
    public IReadOnlyList<FieldShape> Fields => _fields;

    /// <summary>The highest number in the message's oneof. No request has more than one.</summary>
    public int LastChoice { get; private set; }

    /// <summary>Returns a field; null if the message has no field with this number.</summary>
    public FieldShape? Find(int number) => (uint)number < (uint)_byNumber.Length ? _byNumber[number] : null;

    /// <summary>Adds the next field. Two messages that contain each other need this after their creation.</summary>
    public void Add(FieldShape field)
    {
        Invariant.Check(field.Number >= _byNumber.Length);
        Array.Resize(ref _byNumber, field.Number + 1);
        _byNumber[field.Number] = field;
        _fields.Add(field);
        if (field.Role == FieldRole.Choice)
        {
            LastChoice = field.Number;
        }
    }
}

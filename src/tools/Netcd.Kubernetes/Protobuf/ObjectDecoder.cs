using System.Buffers.Binary;
using System.Text.Json.Nodes;
using Netcd.Base.Protobuf;
using Netcd.Kubernetes.Json;
using Netcd.Kubernetes.Schema;

namespace Netcd.Kubernetes.Protobuf;

/// <summary>
/// Reads a protobuf message using the table, and returns the JSON that Go's encoder writes for the same object.
/// </summary>
/// <param name="length">Length of the stored bytes, which limits how many values the result may have.</param>
internal sealed class ObjectDecoder(int length)
{
    // Only definitions of custom resources can be nested without a limit.
    private const int DepthMax = 128;

    // A stored field takes at least two bytes. Some fields appear in JSON although they are not stored.
    private int _valuesLeft = 1000 + (length / 2);

    // The fields of the current message and of those around it, the innermost last.
    private FoundField[] _found = new FoundField[256];
    private int _foundCount;

    // The fields that lead to the current one.
    private readonly List<SchemaField> _path = [];

    /// <summary>
    /// The newest release that can have written the bytes so far. An API server stores each of its fields that is not a
    /// pointer, so both a removed field and the lack of a newer field limit the release.
    /// </summary>
    public int Release { get; private set; } = ReleaseSpan.Newest;

    /// <summary>Whether a removed field was left out because it is empty.</summary>
    public bool HidesRemovedFields { get; private set; }

    /// <summary>After an error, the field that was being read, such as <c>spec.containers.name</c>.</summary>
    public string Place =>
        string.Join('.', _path.Where(static one => !one.IsInline).Select(static one => one.Name));

    /// <param name="message">The object's bytes.</param>
    /// <param name="type">The object's type.</param>
    /// <param name="more">Fields that are not in the message, such as the kind.</param>
    /// <exception cref="ProtoException">The bytes are not a message of this type.</exception>
    public JsonObject Read(
        ReadOnlySpan<byte> message, SchemaType type, params ReadOnlySpan<(string Name, string Text)> more)
    {
        var members = new List<KeyValuePair<string, JsonNode?>>();
        foreach (var (name, text) in more)
        {
            members.Add(new KeyValuePair<string, JsonNode?>(name, JsonValue.Create(text)));
        }

        ReadMembers(message, type, members, "", 0);
        return SortedObject.Of(members);
    }

    private void ReadMembers(
        ReadOnlySpan<byte> message,
        SchemaType type,
        List<KeyValuePair<string, JsonNode?>> members,
        string prefix,
        int depth)
    {
        if (depth > DepthMax)
        {
            throw new ProtoException("the object is nested too deeply");
        }

        var start = _foundCount;
        _foundCount += type.Fields.Count;
        if (_foundCount > _found.Length)
        {
            Array.Resize(ref _found, _foundCount * 2);
        }

        NumberedFields? others = null;
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var number, out var wireType))
        {
            Count();
            var index = type.IndexOf(number);
            if (index < 0)
            {
                // Newer versions of Kubernetes have fields that are not in the table.
                others ??= new NumberedFields(prefix);
                others.Read(message, ref reader, number, wireType);
                continue;
            }

            var field = type.Fields[index];
            _path.Add(field);
            Release = Math.Min(Release, field.Releases.Last);
            if (field.IsInline)
            {
                ReadMembers(reader.ReadBytes(wireType), field.Type!, members, $"{prefix}{field.Number}.", depth + 1);
            }
            else
            {
                // These are two statements, because reading the field may replace the array.
                var value = ReadField(message, ref reader, wireType, field, _found[start + index].Value, depth);
                _found[start + index].Value = value;
            }

            _path.RemoveAt(_path.Count - 1);
            _found[start + index].IsFound = true;
        }

        for (var index = 0; index < type.Fields.Count; index++)
        {
            var field = type.Fields[index];
            if (_found[start + index].IsFound || IsInRelease(field))
            {
                var count = members.Count;
                AddMember(field.In(Release), _found[start + index], members, depth);
                HidesRemovedFields |= field.IsRemoved && _found[start + index].IsFound && members.Count == count;
            }
        }

        others?.AddTo(members);
        Array.Clear(_found, start, _foundCount - start);
        _foundCount = start;
    }

    private JsonNode? ReadField(
        ReadOnlySpan<byte> message,
        ref ProtoReader reader,
        WireType wireType,
        SchemaField field,
        JsonNode? value,
        int depth)
    {
        switch (field.Shape)
        {
            case SchemaShape.List:
                var items = (JsonArray)(value ?? new JsonArray());
                items.Add(ReadValue(message, ref reader, wireType, field, depth));
                return items;
            case SchemaShape.Map:
                var entries = (JsonObject)(value ?? new JsonObject());
                ReadEntry(reader.ReadBytes(wireType), field, entries, depth);
                return entries;
            default:
                return ReadValue(message, ref reader, wireType, field, depth);
        }
    }

    private void ReadEntry(ReadOnlySpan<byte> entry, SchemaField field, JsonObject entries, int depth)
    {
        var key = "";
        JsonNode? value = null;
        var hasValue = false;
        var reader = new ProtoReader(entry);
        while (reader.TryReadTag(out var number, out var wireType))
        {
            switch (number)
            {
                case 1:
                    key = GoString.Of(reader.ReadBytes(wireType));
                    break;
                case 2:
                    value = ReadValue(entry, ref reader, wireType, field, depth);
                    hasValue = true;
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        entries[key] = hasValue ? value : Default(field, depth);
    }

    // Decides whether the writer had a field that is not in the bytes.
    private bool IsInRelease(SchemaField field)
    {
        var oldest = field.In(0);
        if (oldest.Releases.First == 0)
        {
            return !field.IsRemoved || (!field.IsAlwaysStored && Release <= field.Releases.Last);
        }

        if (oldest.IsAlwaysStored && field.IsAlwaysStored && Release <= field.Releases.Last)
        {
            Release = Math.Min(Release, oldest.Releases.First - 1);
        }

        // Nothing tells whether the writer had a newer pointer or list, so it does not appear as null either.
        return false;
    }

    private void AddMember(
        SchemaField field, FoundField found, List<KeyValuePair<string, JsonNode?>> members, int depth)
    {
        if (field.IsInline)
        {
            if (!found.IsFound && field.Shape == SchemaShape.Single)
            {
                ReadMembers([], field.Type!, members, "", depth + 1);
            }

            return;
        }

        var value = found.Value;
        if (!found.IsFound && field.OmitsEmpty && (field.Shape != SchemaShape.Single || CanBeEmpty(field.Value)))
        {
            return;
        }

        if (field.Shape == SchemaShape.Single)
        {
            value = found.IsFound ? value : Default(field, depth);
            if ((field.OmitsEmpty && IsEmpty(field.Value, value)) || (field.OmitsZero && value is null))
            {
                return;
            }
        }
        else if (value is JsonObject entries && field.Shape == SchemaShape.Map)
        {
            var sorted = entries.ToList();
            entries.Clear();
            value = SortedObject.Of(sorted);
        }

        members.Add(new KeyValuePair<string, JsonNode?>(field.Name, value));
    }

    private JsonNode? ReadValue(
        ReadOnlySpan<byte> message, ref ProtoReader reader, WireType wireType, SchemaField field, int depth)
    {
        switch (field.Value)
        {
            case SchemaValue.Text:
                return JsonValue.Create(GoString.Of(reader.ReadBytes(wireType)));
            case SchemaValue.Int32:
                return JsonValue.Create((long)reader.ReadInt32(wireType));
            case SchemaValue.Int64:
                return JsonValue.Create(reader.ReadInt64(wireType));
            case SchemaValue.Bool:
                return JsonValue.Create(reader.ReadBool(wireType));
            case SchemaValue.Bytes:
                return JsonValue.Create(Convert.ToBase64String(reader.ReadBytes(wireType)));
            case SchemaValue.Double when wireType == WireType.Fixed64:
                reader.Skip(wireType);
                var number = BinaryPrimitives.ReadDoubleLittleEndian(message[(reader.Position - sizeof(double))..]);
                return double.IsFinite(number)
                    ? JsonValue.Create(number)
                    : throw new ProtoException("a number that is invalid in JSON");
            case SchemaValue.Message:
                var members = new List<KeyValuePair<string, JsonNode?>>();
                ReadMembers(reader.ReadBytes(wireType), field.Type!, members, "", depth + 1);
                return field.Type!.IsEither ? OnlyOne(members) : SortedObject.Of(members);
            default:
                return SpecialValues.Read(reader.ReadBytes(wireType), field.Value);
        }
    }

    private JsonNode? Default(SchemaField field, int depth)
    {
        Count();
        switch (field.Value)
        {
            case SchemaValue.Text:
                return JsonValue.Create("");
            case SchemaValue.Int32 or SchemaValue.Int64:
                return JsonValue.Create(0L);
            case SchemaValue.Bool:
                return JsonValue.Create(false);
            case SchemaValue.Double:
                return JsonValue.Create(0.0);
            case SchemaValue.Bytes or SchemaValue.Texts:
                return null;
            case SchemaValue.Message:
                var members = new List<KeyValuePair<string, JsonNode?>>();
                ReadMembers([], field.Type!, members, "", depth + 1);
                return field.Type!.IsEither ? OnlyOne(members) : SortedObject.Of(members);
            default:
                return SpecialValues.Read([], field.Value);
        }
    }

    // Go never treats a struct as empty.
    private static bool CanBeEmpty(SchemaValue type) => type is <= SchemaValue.Bytes or SchemaValue.Texts;

    private static bool IsEmpty(SchemaValue type, JsonNode? value) => type switch
    {
        SchemaValue.Text or SchemaValue.Bytes => value is null || value.GetValue<string>().Length == 0,
        SchemaValue.Int32 or SchemaValue.Int64 => value!.GetValue<long>() == 0,
        SchemaValue.Bool => !value!.GetValue<bool>(),
        SchemaValue.Double => value!.GetValue<double>() == 0,
        SchemaValue.Texts => value is not JsonArray { Count: > 0 },
        _ => false,
    };

    private static JsonNode? OnlyOne(List<KeyValuePair<string, JsonNode?>> members)
    {
        var values = members.ConvertAll(static member => member.Value);
        return values.Find(static value => value is JsonArray)
            ?? values.Find(static value => value is JsonObject)
            ?? values.Find(static value => value is JsonValue);
    }

    private void Count()
    {
        if (--_valuesLeft < 0)
        {
            throw new ProtoException("the object has more values than its length allows");
        }
    }

    private struct FoundField
    {
        public JsonNode? Value;
        public bool IsFound;
    }
}

using System.Collections;

namespace Netcd.Base;

/// <summary>
/// The fields of a log line, whose names are etcd's and not valid in C#. The message is stored separately.
/// </summary>
public sealed class LogFields(string message, KeyValuePair<string, object?>[] fields)
    : IReadOnlyList<KeyValuePair<string, object?>>
{
    public string Message { get; } = message;

    public int Count => fields.Length;

    public KeyValuePair<string, object?> this[int index] => fields[index];

    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() =>
        ((IEnumerable<KeyValuePair<string, object?>>)fields).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public override string ToString() => Message;
}

using System.Text;
using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.CommandLine.Output;

/// <summary>
/// Writes JSON on one line like Go's encoding/json: without spaces, with &lt;, &gt; and &amp; escaped, and with bytes
/// in base64. The commas are added automatically.
/// </summary>
public sealed class GoJsonWriter
{
    private readonly StringBuilder _text = new();
    private bool _needsComma;

    /// <summary>Whether keys and values are written as text, or in hexadecimal if they are no text.</summary>
    public bool HasReadableBytes { get; init; }

    public override string ToString() => _text.ToString();

    public GoJsonWriter BeginObject() => Begin('{');

    public GoJsonWriter EndObject() => End('}');

    public GoJsonWriter BeginArray() => Begin('[');

    public GoJsonWriter EndArray() => End(']');

    /// <summary>Writes a field whose value is an array.</summary>
    public GoJsonWriter List<T>(string name, IEnumerable<T> items, Action<T> write)
    {
        Name(name).BeginArray();
        foreach (var item in items)
        {
            write(item);
        }

        return EndArray();
    }

    public GoJsonWriter Name(string name)
    {
        String(name);
        _text.Append(':');
        _needsComma = false;
        return this;
    }

    public GoJsonWriter String(string value)
    {
        Separate();
        GoJson.AppendString(_text, value);
        return this;
    }

    /// <summary>Writes a Go string with these bytes. Invalid UTF-8 becomes an escaped U+FFFD.</summary>
    public GoJsonWriter String(ReadOnlySpan<byte> value)
    {
        Separate();
        _text.Append('"');
        while (!value.IsEmpty)
        {
            var status = Rune.DecodeFromUtf8(value, out var rune, out var length);
            if (status == System.Buffers.OperationStatus.Done)
            {
                GoJson.Append(_text, rune);
                value = value[length..];
            }
            else
            {
                _text.Append("\\ufffd");
                value = value[1..];
            }
        }

        _text.Append('"');
        return this;
    }

    public GoJsonWriter Number(long value)
    {
        Separate();
        _text.Append(value);
        return this;
    }

    public GoJsonWriter Number(ulong value)
    {
        Separate();
        _text.Append(value);
        return this;
    }

    public GoJsonWriter Bool(bool value)
    {
        Separate();
        _text.Append(value ? "true" : "false");
        return this;
    }

    public GoJsonWriter Null()
    {
        Separate();
        _text.Append("null");
        return this;
    }

    /// <summary>A key or a value: in base64 unless <see cref="HasReadableBytes"/> is set.</summary>
    public GoJsonWriter Bytes(ReadOnlySpan<byte> value)
    {
        if (HasReadableBytes)
        {
            return VisibleText.IsText(value) ? String(value) : String("0x" + Convert.ToHexStringLower(value));
        }

        Separate();
        _text.Append('"').Append(Convert.ToBase64String(value)).Append('"');
        return this;
    }

    /// <summary>A value that is JSON already.</summary>
    public GoJsonWriter Raw(string json)
    {
        Separate();
        _text.Append(json);
        return this;
    }

    private GoJsonWriter Begin(char bracket)
    {
        Separate();
        _text.Append(bracket);
        _needsComma = false;
        return this;
    }

    private GoJsonWriter End(char bracket)
    {
        _text.Append(bracket);
        _needsComma = true;
        return this;
    }

    private void Separate()
    {
        if (_needsComma)
        {
            _text.Append(',');
        }

        _needsComma = true;
    }
}

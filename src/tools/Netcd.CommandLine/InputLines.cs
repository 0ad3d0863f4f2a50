using System.Text;

namespace Netcd.CommandLine;

/// <summary>
/// Reads lines from standard input, in the encodings that editors and shells use: UTF-8, with or without a byte-order
/// mark, and UTF-16. It reads no byte after the line, because the rest may be for another program.
/// </summary>
internal sealed class InputLines(Stream input)
{
    private readonly List<byte> _line = [];

    // Set if the input is UTF-16. The first two bytes show its byte order.
    private Encoding? _wide;
    private bool _isBegun;

    /// <summary>Whether the last line ended at the end of the input, without a line break.</summary>
    public bool IsAtEnd { get; private set; }

    /// <summary>Returns the next line without its line break; null at the end of the input.</summary>
    public string? Read()
    {
        _line.Clear();
        while (!EndsLine())
        {
            var next = IsAtEnd ? -1 : ReadByte();
            if (next < 0)
            {
                IsAtEnd = true;
                return _line.Count == 0 ? null : Text(_line.Count);
            }

            _line.Add((byte)next);
            if (!_isBegun && _line.Count == 2)
            {
                Begin();
            }
        }

        _isBegun = true;
        return Text(_line.Count - (_wide is null ? 1 : 2));
    }

    private void Begin()
    {
        _isBegun = true;
        _wide = (_line[0], _line[1]) switch
        {
            (0xff, 0xfe) or (not 0, 0) => Encoding.Unicode,
            (0xfe, 0xff) or (0, not 0) => Encoding.BigEndianUnicode,
            _ => null,
        };
    }

    private bool EndsLine() => _wide is null
        ? _line is [.., (byte)'\n']
        : _line.Count % 2 == 0 && _line.Count > 0 && _wide.GetString([.. _line[^2..]]) == "\n";

    // Like arguments, lines may contain bytes that are not UTF-8.
    private string Text(int count)
    {
        var bytes = _line[..count].ToArray();
        var text = _wide is null ? ArgumentBytes.Text(bytes) : _wide.GetString(bytes);
        return text.TrimStart('\ufeff');
    }

    private int ReadByte()
    {
        try
        {
            return input.ReadByte();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return -1;
        }
    }
}

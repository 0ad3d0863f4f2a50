using System.Text;

namespace Netcd.Kubernetes.Yaml;

/// <summary>The current output line: its column, its indentation, and whether it contains something yet.</summary>
internal sealed class YamlLine(TextWriter output)
{
    private const int Step = 2;

    private bool _endsWithSpace = true;

    /// <summary>Number of characters on the line so far.</summary>
    public int Column { get; private set; }

    /// <summary>The column where lines of the current list or mapping begin; -1 before the first one.</summary>
    public int Indentation { get; set; } = -1;

    /// <summary>Whether the line contains only spaces and the marks of lists and long keys.</summary>
    public bool HasOnlyIndention { get; set; } = true;

    /// <summary>Begins a mapping or a list; returns the indentation around it.</summary>
    public int Indent()
    {
        var outer = Indentation;
        Indentation = outer < 0 ? 0 : outer + Step;
        return outer;
    }

    /// <summary>Begins a text of several lines; returns the indentation around it.</summary>
    public int IndentScalar()
    {
        var outer = Indentation;
        Indentation = Math.Max(outer, 0) + Step;
        return outer;
    }

    /// <summary>Moves to the indentation, on a new line if this one is in use.</summary>
    public void StartLine()
    {
        var indentation = Math.Max(Indentation, 0);
        if (!HasOnlyIndention || Column > indentation || (Column == indentation && !_endsWithSpace))
        {
            Break();
        }

        while (Column < indentation)
        {
            Put(' ');
        }

        _endsWithSpace = true;
        HasOnlyIndention = true;
    }

    /// <param name="text">A mark such as <c>-</c> or <c>:</c>, or a short value that needs no quotes.</param>
    /// <param name="needsSpace">Whether a space must separate it from the text before it.</param>
    /// <param name="keepsIndention">Whether a list or mapping can begin on the same line.</param>
    public void Indicator(string text, bool needsSpace, bool keepsIndention = false)
    {
        if (needsSpace)
        {
            Separate();
        }

        foreach (var character in text)
        {
            Put(character);
        }

        _endsWithSpace = false;
        HasOnlyIndention &= keepsIndention;
    }

    /// <summary>Writes a space, unless the line is empty or already ends with one.</summary>
    public void Separate()
    {
        if (!_endsWithSpace)
        {
            Put(' ');
        }
    }

    public void Put(char character)
    {
        output.Write(character);
        Column++;
    }

    public void Put(Rune rune)
    {
        output.Write(rune.ToString());
        Column++;
    }

    public void Break()
    {
        output.Write('\n');
        Column = 0;
    }

    /// <summary>Writes a line separator within a text. It ends the line, although it is not a newline.</summary>
    public void Break(Rune rune)
    {
        output.Write(rune.ToString());
        Column = 0;
    }

    /// <summary>Called after the last character of a text.</summary>
    public void EndScalar()
    {
        _endsWithSpace = false;
        HasOnlyIndention = false;
    }

    /// <summary>Called at the start of a block of lines.</summary>
    public void StartBlock()
    {
        Break();
        _endsWithSpace = true;
        HasOnlyIndention = true;
    }
}

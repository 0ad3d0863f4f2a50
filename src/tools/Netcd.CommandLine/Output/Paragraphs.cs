using System.Text;
using Netcd.Base;

namespace Netcd.CommandLine.Output;

/// <summary>Builds wrapped text in which no name from a server can control the terminal.</summary>
public static class Paragraphs
{
    private const int Width = 100;

    /// <summary>Appends sentences. Further lines are indented by the length of the label.</summary>
    public static StringBuilder Paragraph(this StringBuilder text, string sentences, string label = "")
    {
        var start = text.Length;
        text.Append(label);
        foreach (var (index, word) in VisibleText.Of(sentences).Split(' ').Index())
        {
            if (index > 0 && text.Length - start + 1 + word.Length > Width)
            {
                start = text.Append('\n').Length;
                text.Append(' ', label.Length);
            }
            else if (index > 0)
            {
                text.Append(' ');
            }

            text.Append(word);
        }

        return text.Append('\n');
    }
}

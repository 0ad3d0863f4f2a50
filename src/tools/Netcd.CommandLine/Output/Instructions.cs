using System.Text;
using Netcd.Base;

namespace Netcd.CommandLine.Output;

/// <summary>Prints plans, and what the operator must do next. Names from servers and files stay text.</summary>
public static class Instructions
{
    /// <summary>Prints wrapped sentences.</summary>
    public static void Say(this ProgramConsole console, string sentences)
    {
        console.Write(new StringBuilder().Paragraph(sentences).ToString());
        console.Flush();
    }

    /// <summary>Prints an empty line, sentences, and then lines to copy, which are not wrapped.</summary>
    public static void Instruct(this ProgramConsole console, string sentences, params IEnumerable<string> lines)
    {
        console.WriteLine();
        console.Write(new StringBuilder().Paragraph(sentences).ToString());
        foreach (var line in lines)
        {
            console.WriteLine($"  {VisibleText.Of(line)}");
        }

        console.Flush();
    }

    public static void ShowPlan(this ProgramConsole console, params IEnumerable<string> steps)
    {
        var text = new StringBuilder("Plan:\n");
        foreach (var (index, step) in steps.Index())
        {
            text.Paragraph(step, $"  {index + 1}. ");
        }

        console.Write(text.ToString());
        console.Flush();
    }
}

using Microsoft.AspNetCore.Http;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Answers;

/// <summary>The whole YAML or JSON of a value that is too long to show, for a download.</summary>
internal static class DocumentAnswers
{
    private const int PieceLengthMax = 1 << 20;

    /// <summary>
    /// Each answer continues the text. The parameter <c>shown</c> is the mod revision of the value on the page.
    /// </summary>
    public static async Task SendAsync(Question question)
    {
        var (name, format) = (question.Key(), question.Text("format"));

        // It counts as a scan, because the text can take a hundred times the memory of the value.
        var reader = await question.OpenAsync(isScan: true);
        var key = await reader.FindAsync(name, question.Revision, question.Cancellation);
        if (key is null || key.ModRevision != question.Number("shown"))
        {
            throw new RefusalException(
                StatusCodes.Status409Conflict, "conflict", "the key has changed since this value was read");
        }

        var value = new ShownValue(key, question);
        value.FindManagedFields(removes: !question.Has("managed"));
        if (format is not ("yaml" or "json") || value.Fields is not { } fields)
        {
            throw RefusalException.Invalid("the value cannot be shown in this format");
        }

        await using var text = new StringWriter();
        if (format == "json")
        {
            JsonText.Write(fields, text);
        }
        else
        {
            YamlText.Write(fields, text);
        }

        foreach (var piece in ValueAnswers.Pieces(text.ToString(), PieceLengthMax))
        {
            await question.SendAsync(new() { ["content"] = piece }, command: null);
        }
    }
}

using System.Text.Json.Nodes;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Sources;

/// <summary>
/// Keeps the answers that take a read of the whole store, so that a click does not repeat it. Thread safe.
/// </summary>
/// <remarks>
/// An answer says when it was read. The parameter <c>fresh</c> asks for a new one. The answers contain no values, and a
/// restore drops them all.
/// </remarks>
internal sealed class AnswerCache(TimeProvider time)
{
    private const int AnswersMax = 16;
    private const int LengthMax = 500_000;

    // Oldest first. It is its own lock.
    private readonly List<(string Name, long Stamp, string Json)> _answers = [];

    /// <summary>Sends an answer that is younger than an age, or else reads, keeps and sends one.</summary>
    /// <param name="question">Its URL names the answer.</param>
    /// <param name="age">The age.</param>
    /// <param name="read">Returns the answer with its command.</param>
    /// <param name="turns">
    /// If given, a question waits for its turn, and takes an answer that has come in between.
    /// </param>
    public async Task SendAsync(
        Question question, TimeSpan age, Func<Task<(JsonObject Answer, string? Command)>> read,
        SemaphoreSlim? turns = null)
    {
        var (name, asked) = (question.Identity, time.GetTimestamp());
        var answer = question.Has("fresh") ? null : Find(name, stamp => time.GetElapsedTime(stamp) < age);
        if (answer is null && turns is not null)
        {
            await question.WaitAsync(turns);
            answer = Find(name, stamp => stamp > asked);
        }

        if (answer is null)
        {
            (answer, var command) = await read();
            (answer["command"], answer["readAt"]) = (command, time.GetUtcNow().ToUnixTimeMilliseconds());
            Keep(question.HasWarnings ? null : name, answer);
        }

        await question.SendAsync(answer, (string?)answer["command"]);
    }

    public void Clear()
    {
        lock (_answers)
        {
            _answers.Clear();
        }
    }

    private JsonObject? Find(string name, Func<long, bool> isYoung)
    {
        lock (_answers)
        {
            return _answers.Find(one => one.Name == name && isYoung(one.Stamp)).Json is { } json
                ? JsonNode.Parse(json)?.AsObject()
                : null;
        }
    }

    private void Keep(string? name, JsonObject answer)
    {
        var json = answer.ToJsonString();
        lock (_answers)
        {
            _answers.RemoveAll(one => one.Name == name);
            if (name is not null && json.Length <= LengthMax)
            {
                _answers.Add((name, time.GetTimestamp(), json));
                _answers.RemoveRange(0, Math.Max(0, _answers.Count - AnswersMax));
            }
        }
    }
}

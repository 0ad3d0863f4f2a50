namespace Netcd.WebConsole.Http;

/// <summary>A question that the page can ask at <c>/api/NAME</c>.</summary>
internal sealed record ApiRoute(string Name, Func<Question, Task> AnswerAsync)
{
    /// <summary>Whether it changes the cluster, and so needs POST.</summary>
    public bool IsWrite { get; init; }
}

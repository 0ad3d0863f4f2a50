namespace Netcd.WebConsole.Http;

/// <summary>A question that the page can ask at <c>/api/NAME</c>.</summary>
internal sealed record ApiRoute(string Name, Func<Question, Task> AnswerAsync)
{
    /// <summary>Whether it changes the cluster or has a body, and so needs POST.</summary>
    public bool IsPost { get; init; }
}

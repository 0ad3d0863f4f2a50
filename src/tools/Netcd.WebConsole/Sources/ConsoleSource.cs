using System.Text.Json.Nodes;
using Netcd.Inspect.Access;
using Netcd.Inspect.Reading;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Sources;

/// <summary>What a console shows: a cluster, or files. Thread safe.</summary>
public abstract class ConsoleSource(ObjectSettings objects) : IAsyncDisposable
{
    /// <summary>Null if the user has given none.</summary>
    public IAccessLogs? AccessLogs { get; init; }

    internal ObjectSettings Objects => objects;

    /// <summary>Limits the questions that read at once, and so the memory and the connections.</summary>
    internal SemaphoreSlim Reads { get; } = new(5);

    /// <summary>Limits the questions among them that may read the whole store.</summary>
    internal SemaphoreSlim Scans { get; } = new(2);

    /// <summary>Lets one examination run at a time.</summary>
    internal SemaphoreSlim Examinations { get; } = new(1);

    internal AnswerCache Answers { get; } = new(TimeProvider.System);

    /// <summary>The API server's prefix, once a search has found it.</summary>
    internal string? FoundPrefix { get; set; }

    /// <summary>A backup that questions can read instead, with the parameter <c>backup</c>.</summary>
    internal virtual FileSource? Second => null;

    /// <summary>The endpoints or the path.</summary>
    internal abstract string Name { get; }

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        GC.SuppressFinalize(this);
    }

    internal virtual IEnumerable<ApiRoute> Routes() =>
    [
        new("source", question => question.SendAsync(Describe(), command: null)),
        .. KeyAnswers.Routes, .. ValueAnswers.Routes, .. ObjectAnswers.Routes, .. ObjectReports.Routes,
        .. TimeAnswers.Routes, .. SpaceAnswers.Routes, .. AccessAnswers.Routes,
    ];

    /// <summary>Says what the source is, without reading it.</summary>
    internal abstract JsonObject Describe();

    /// <summary>Returns a reader that the question may use until it ends.</summary>
    internal abstract ValueTask<IStoreReader> BorrowAsync(Question question);

    internal abstract Task<IAccessReader> AccessAsync(Question question);

    /// <summary>Does what the source does between questions, until the console stops.</summary>
    internal virtual Task RunAsync(CancellationToken stop) => Task.CompletedTask;

    /// <summary>Returns a command of the tool that reads this source; null if no shell can pass its argument.</summary>
    internal abstract string? Command(ShellLine line);

    /// <summary>Explains an expected failure; null for a mistake of ours.</summary>
    internal virtual RefusalException? Explain(Exception problem) => RefusalException.Of(problem);

    private protected abstract ValueTask CloseAsync();
}

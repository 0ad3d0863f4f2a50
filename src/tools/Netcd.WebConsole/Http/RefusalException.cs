using Microsoft.AspNetCore.Http;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.WebConsole.Http;

/// <summary>Why a request gets no answer.</summary>
/// <param name="status">The HTTP status.</param>
/// <param name="kind">A word by which the page chooses its advice.</param>
/// <param name="message">The text for the user.</param>
internal sealed class RefusalException(int status, string kind, string message) : Exception(message)
{
    /// <summary>The kind of a write that has ended early.</summary>
    public const string Partial = "partial";

    public int Status => status;

    public string Kind => kind;

    public static RefusalException Invalid(string message) => new(StatusCodes.Status400BadRequest, "invalid", message);

    public static RefusalException Missing(string message) => new(StatusCodes.Status404NotFound, "missing", message);

    /// <summary>Explains an expected failure of a query; null for a mistake of ours.</summary>
    public static RefusalException? Of(Exception problem) => problem switch
    {
        RefusalException refusal => refusal,
        StoreReadException { IsCompacted: true } => new(StatusCodes.Status410Gone, "compacted", problem.Message),
        StoreReadException or ObjectFormatException =>
            new(StatusCodes.Status422UnprocessableEntity, "store", problem.Message),
        _ => null,
    };
}

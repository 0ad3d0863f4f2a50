namespace Netcd.Client;

/// <summary>
/// A call failed. The message equals that of etcd's Go client: the server's text for errors of etcd, <c>context
/// deadline exceeded</c> for a timeout, and <c>rpc error: code = ... desc = ...</c> otherwise. A canceled call throws
/// <see cref="OperationCanceledException"/> instead.
/// </summary>
/// <example>
/// <code>
/// try
/// {
///     await client.Kv.GetAsync("key", new GetOptions { Revision = 1 });
/// }
/// catch (EtcdException problem) when (problem.Is(EtcdErrors.Compacted))
/// {
///     // That revision is gone: read the newest one.
/// }
/// </code>
/// </example>
public class EtcdException : Exception
{
    /// <summary>Creates the exception for a gRPC status.</summary>
    /// <param name="code">The gRPC status code.</param>
    /// <param name="description">The server's text.</param>
    /// <param name="inner">The underlying error, if there is one.</param>
    public EtcdException(StatusCode code, string description, Exception? inner = null)
        : this(code, description, TextOf(code, description), inner)
    {
    }

    private EtcdException(StatusCode code, string description, string message, Exception? inner)
        : base(message, inner)
    {
        Code = code;
        Description = description;
    }

    /// <summary>The gRPC status code.</summary>
    public StatusCode Code { get; }

    /// <summary>The server's text, without the gRPC code.</summary>
    public string Description { get; }

    /// <summary>Whether this is one of the errors listed in <see cref="EtcdErrors"/>.</summary>
    public bool Is(string description) => string.Equals(Description, description, StringComparison.Ordinal);

    internal static EtcdException DeadlineExceeded(Exception? inner = null) =>
        new(StatusCode.DeadlineExceeded, "context deadline exceeded", inner);

    /// <summary>
    /// The error for a watch that the server refused to create. If the server checked permissions, the reason is a
    /// whole gRPC status as text. Its code is used, and the message stays as it is, as in Go's client.
    /// </summary>
    internal static EtcdException WatchRefused(string reason)
    {
        const string Start = "rpc error: code = ";
        const string Middle = " desc = ";
        var middle = reason.IndexOf(Middle, StringComparison.Ordinal);
        return middle > Start.Length && reason.StartsWith(Start, StringComparison.Ordinal)
            && Enum.TryParse<StatusCode>(reason.AsSpan(Start.Length..middle), out var code)
                ? new EtcdException(code, reason[(middle + Middle.Length)..], reason, null)
                : new EtcdException(StatusCode.FailedPrecondition, reason, reason, null);
    }

    private static string TextOf(StatusCode code, string description) =>
        EtcdErrors.IsKnown(description)
        || (code == StatusCode.DeadlineExceeded && description == "context deadline exceeded")
            ? description
            : $"rpc error: code = {code} desc = {description}";
}

namespace Netcd.Client;

/// <summary>A failed attempt to make a call or open a stream, for a log. The call itself may still succeed.</summary>
/// <param name="Endpoint">The endpoint that was called.</param>
/// <param name="Path">The called method, as <c>/package.Service/Method</c>.</param>
/// <param name="Attempt">The attempt's number, from 0.</param>
/// <param name="Code">The gRPC status code.</param>
/// <param name="Error">The error as Go prints it. Attempts that could not connect are reported once, when the call
/// times out.</param>
/// <example>
/// <code>
/// new EtcdClientOptions
/// {
///     Endpoints = endpoints,
///     AttemptFailed = attempt => Console.Error.WriteLine($"{attempt.Endpoint} {attempt.Path}: {attempt.Error}"),
/// }
/// </code>
/// </example>
public sealed record FailedAttempt(string Endpoint, string Path, int Attempt, StatusCode Code, string Error);

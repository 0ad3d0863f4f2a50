namespace Netcd.Client;

/// <summary>
/// A name has no SRV records, or no name server answered. The message is the same as that of Go's resolver.
/// </summary>
/// <param name="message">Name, server and reason.</param>
/// <param name="innerException">The underlying error.</param>
/// <example>
/// <code>
/// try
/// {
///     await new ServiceRecords().LookUpAsync("_etcd-client._tcp.nowhere.test");
/// }
/// catch (ServiceRecordException problem)
/// {
///     Console.WriteLine(problem.Message); // lookup _etcd-client._tcp.nowhere.test on 10.0.0.2:53: no such host
/// }
/// </code>
/// </example>
public sealed class ServiceRecordException(string message, Exception? innerException = null)
    : Exception(message, innerException);

namespace Netcd.Client;

/// <summary>
/// A lock cannot be taken or released, because its session has expired or this process does not hold it.
/// </summary>
/// <example><code>catch (EtcdLockException problem) { Console.WriteLine(problem.Message); }</code></example>
public sealed class EtcdLockException(string message) : Exception(message);

namespace Netcd.Client;

/// <summary>An election has no leader, or this candidate is not the leader.</summary>
/// <example><code>catch (EtcdElectionException problem) { Console.WriteLine(problem.Message); }</code></example>
public sealed class EtcdElectionException(string message) : Exception(message);

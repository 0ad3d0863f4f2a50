namespace Netcd.Grpc.Server;

/// <summary>
/// Receives the duration and result of calls that reached a handler. Runs on the connections' threads and must not
/// block.
/// </summary>
public interface ICallObserver
{
    /// <summary>
    /// Whether to report all calls. If false, only the end of unary calls that were not answered at once is reported,
    /// and the other calls cost nothing.
    /// </summary>
    bool ObservesAll { get; }

    /// <summary>
    /// Whether to include the responses of calls that are answered at once. Requires <see cref="ObservesAll"/>.
    /// </summary>
    bool ReadsAnswers { get; }

    /// <summary>Called when a call begins. The returned object is passed to <see cref="Ended"/>.</summary>
    object? Began(in CallHead head);

    void Ended(in CallEnd end);
}

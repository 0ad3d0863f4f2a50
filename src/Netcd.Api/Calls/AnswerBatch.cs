using Netcd.Grpc;

namespace Netcd.Api.Calls;

/// <summary>
/// Collects the replies that the current thread gives to pending calls, so that each connection is woken once per
/// batch. The thread that replies also flushes.
/// </summary>
internal static class AnswerBatch
{
    [ThreadStatic]
    private static CompletionBatch? _batch;

    public static void Complete(CallTicket ticket, in Reply reply) =>
        (_batch ??= new CompletionBatch()).Complete(ticket, reply);

    /// <summary>Sends the replies that this thread has given since the last call.</summary>
    public static void Flush() => _batch?.Flush();

    /// <summary>Does the same for the member's loops, which send a few replies themselves.</summary>
    public static void FlushHere() => _batch?.FlushHere();
}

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

    // When this thread began to read for the batch, and for which member. Simulated members share a thread.
    [ThreadStatic]
    private static (object? Reader, long Since) _reading;

    /// <summary>Whether a loop of the member has time for one more brief read before it flushes.</summary>
    public static bool MayRead(ApiContext api, long now)
    {
        if (_reading.Reader != api.Member)
        {
            _reading = (api.Member, now);
        }

        return api.Time.GetElapsedTime(_reading.Since, now).TotalMilliseconds < ApiLimits.LoopReadMilliseconds;
    }

    public static void Complete(CallTicket ticket, in Reply reply) =>
        (_batch ??= new CompletionBatch()).Complete(ticket, reply);

    /// <summary>Sends the replies that this thread has given since the last call.</summary>
    public static void Flush() => _batch?.Flush();

    /// <summary>Does the same for a worker, which sends even a long reply itself.</summary>
    public static void FlushOnWorker() => _batch?.FlushOnWorker();

    /// <summary>Does the same for the member's loops, which send a few replies themselves.</summary>
    public static void FlushHere()
    {
        _reading = default;
        _batch?.FlushHere();
    }
}

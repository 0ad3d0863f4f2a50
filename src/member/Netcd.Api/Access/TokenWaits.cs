using Netcd.Api.Auth.Tokens;

namespace Netcd.Api.Access;

/// <summary>
/// Calls whose token comes from a login that this member has not applied yet. They wait for a limited time, and their
/// number is limited. Then they continue in their original order, whether the login has been applied or not.
/// </summary>
/// <remarks>
/// The size and depth of a request are checked before it waits. It is not proposed if its client has given up, and an
/// exception fails only that call.
/// </remarks>
internal sealed class TokenWaits(ITokenProvider tokens, TimeProvider time) : IDisposable
{
    private readonly Lock _lock = new();

    // Guarded by _lock. The timer runs only while calls are waiting.
    private readonly LinkedList<Waiting> _waiting = new();
    private ITimer? _timer;
    private long _bytes;
    private bool _isClosed;

    /// <summary>
    /// Makes a call wait. Returns false if it should continue at once, because its token can be checked or too many
    /// calls are waiting.
    /// </summary>
    /// <param name="token">The call's token.</param>
    /// <param name="bytes">Number of bytes kept for the call.</param>
    /// <param name="resume">Continues the call. Runs on a worker thread.</param>
    public bool TryPark(byte[] token, int bytes, Action resume)
    {
        lock (_lock)
        {
            if (_isClosed || _waiting.Count >= ApiLimits.TokenWaitsMax || _bytes + bytes > ApiLimits.TokenWaitBytesMax)
            {
                return false;
            }

            _bytes += bytes;
            var deadline = time.GetTimestamp()
                + (long)(ApiLimits.TokenWaitLimit.TotalSeconds * time.TimestampFrequency);
            _waiting.AddLast(new Waiting(token, bytes, deadline, resume));
            _timer ??= time.CreateTimer(
                static state => ((TokenWaits)state!).Look(), // Not null: passed below.
                this,
                ApiLimits.TokenWaitRound,
                ApiLimits.TokenWaitRound);
            return true;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isClosed = true;
            _timer?.Dispose();
            _timer = null;
            _waiting.Clear();
        }
    }

    private void Look()
    {
        var now = time.GetTimestamp();
        var ready = new List<Action>();
        lock (_lock)
        {
            for (var node = _waiting.First; node is not null;)
            {
                var next = node.Next;
                var one = node.Value;
                if (now >= one.Deadline || !tokens.MustWait(one.Token))
                {
                    _waiting.Remove(node);
                    _bytes -= one.Bytes;
                    ready.Add(one.Resume);
                }

                node = next;
            }

            if (_waiting.Count == 0)
            {
                _timer?.Dispose();
                _timer = null;
            }
        }

        foreach (var resume in ready)
        {
            resume();
        }
    }

    private sealed record Waiting(byte[] Token, int Bytes, long Deadline, Action Resume);
}

using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Grpc;

namespace Netcd.Api.Kv;

/// <summary>The part of a <see cref="ReadCall{TMethod}"/> that depends on its method.</summary>
internal interface IReadMethod
{
    /// <inheritdoc cref="AnswerBatch.MayRead"/>
    bool MayReadOnLoop(long now) => false;

    /// <summary>Notes a read that was refused after it had waited.</summary>
    void NoteRefused(ReadOnlySpan<byte> message, in ReadTimes times, string error)
    {
    }

    /// <summary>Reads the keys and answers a pending call. False if the read must be brief, and is not.</summary>
    bool TryRead(
        ReadOnlySpan<byte> message, in CallerIdentity caller, CallTicket ticket, in ReadTimes times, bool isBrief);
}

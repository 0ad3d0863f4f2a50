using Netcd.Server.Loops;

namespace Netcd.Server.Tests;

/// <summary>Waits for one proposal and keeps its answer.</summary>
internal sealed class ReplyWaiter : IProposalWaiter, IReadWaiter
{
    private readonly TaskCompletionSource<MemberReply> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal Task<MemberReply> Result => _done.Task;

    public bool IsAbandoned { get; set; }

    public void Applied(in ApplyAnswer answer) =>
        _done.SetResult(new MemberReply(answer.Refusal, answer.Revision, answer.Body.ToArray(), IsApplied: true));

    public void Ready() => _done.SetResult(new MemberReply(Refusal.None, 0, [], IsApplied: true));

    public void Refused(Refusal refusal) => _done.SetResult(new MemberReply(refusal, 0, [], IsApplied: false));
}

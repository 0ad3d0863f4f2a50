using Netcd.Base;
using Netcd.Server.Loops.Peers;

namespace Netcd.Peer.Client;

/// <summary>The answer of /members/defragmentation: the member's id in hex, a space, and its state.</summary>
internal static class DefragmentText
{
    public static string Of(MemberId id, DefragmentState state) => state switch
    {
        DefragmentState.Idle => $"{id} idle",
        DefragmentState.Waiting => $"{id} waiting",
        _ => $"{id} busy",
    };

    /// <summary>Null if the text is another member's. An unknown state counts as busy.</summary>
    public static DefragmentState? TryRead(string text, MemberId id) =>
        !text.StartsWith($"{id} ", StringComparison.Ordinal) ? null
        : text == Of(id, DefragmentState.Idle) ? DefragmentState.Idle
        : text == Of(id, DefragmentState.Waiting) ? DefragmentState.Waiting
        : DefragmentState.Busy;
}

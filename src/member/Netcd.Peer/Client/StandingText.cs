using System.Globalization;
using Netcd.Base;
using Netcd.Server.Loops.Peers;

namespace Netcd.Peer.Client;

/// <summary>The answer of /members/leader-priority: the member's id in hex, its priority, and words.</summary>
internal static class StandingText
{
    private const string Ready = "ready";
    private const string Quarantined = "quarantined";
    private const string Unfit = "unfit";
    private const string Confirmed = "confirmed";

    public static string Of(MemberId id, LeaderStanding standing) => string.Create(
        CultureInfo.InvariantCulture,
        $"{id} {standing.Priority} {WordOf(standing)}{If(standing.IsUnfit, Unfit)}")
        + If(standing.IsConfirmed, Confirmed);

    /// <summary>Null if the text is malformed or another member's. An unknown word declines.</summary>
    public static LeaderStanding? TryRead(string text, MemberId id) =>
        text.Split(' ') is [var member, var number, var word, .. var more] && member == $"{id}"
        && int.TryParse(number, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var priority)
            ? new(priority, word != Ready, word == Quarantined, more.Contains(Unfit), more.Contains(Confirmed))
            : null;

    private static string If(bool isSaid, string word) => isSaid ? " " + word : "";

    private static string WordOf(LeaderStanding standing) => standing switch
    {
        { IsQuarantined: true } => Quarantined,
        { Declines: true } => "declines",
        _ => Ready,
    };
}

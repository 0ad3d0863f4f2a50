using Netcd.Base;

namespace Netcd.State.Directory.Files;

/// <summary>A member that a recovery has removed.</summary>
/// <param name="Id">Its ID.</param>
/// <param name="Name">Its name; empty if it never started.</param>
/// <param name="PeerUrls">Where it may still run.</param>
/// <param name="WasSeen">Whether its log was compared, or the operator has given it up although it answered.</param>
public sealed record FormerMember(MemberId Id, string Name, IReadOnlyList<string> PeerUrls, bool WasSeen)
{
    public override string ToString() => Name.Length > 0 ? Name : $"member {Id}";
}

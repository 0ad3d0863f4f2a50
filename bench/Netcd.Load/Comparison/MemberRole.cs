namespace Netcd.Load.Comparison;

/// <summary>The role of the member to which a row sends its load.</summary>
internal enum MemberRole
{
    Leader,
    Follower,
}

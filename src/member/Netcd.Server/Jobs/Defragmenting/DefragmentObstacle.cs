namespace Netcd.Server.Jobs.Defragmenting;

/// <summary>Why a member does not defragment, although its file meets the rule.</summary>
public enum DefragmentObstacle
{
    None,

    /// <summary>The last defragmentation by the rule was too recent.</summary>
    Interval,
    Window,

    /// <summary>The disk has no room for the copy.</summary>
    Disk,

    /// <summary>The CORRUPT alarm is raised, and the file is evidence.</summary>
    Corrupt,

    /// <summary>A linearizable read has failed.</summary>
    Quorum,

    /// <summary>A member does not answer, so it may be defragmenting.</summary>
    Unreachable,

    /// <summary>Another member is defragmenting, or goes first.</summary>
    Turn,
}

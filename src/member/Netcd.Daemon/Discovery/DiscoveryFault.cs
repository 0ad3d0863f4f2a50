namespace Netcd.Daemon.Discovery;

/// <summary>What the operator can do about a failed discovery.</summary>
internal enum DiscoveryFault
{
    /// <summary>Only the message says what is wrong.</summary>
    Other,

    /// <summary>This member has registered before: its data is missing, or the token was used already.</summary>
    DuplicateId,

    /// <summary>Several members have registered with one name.</summary>
    DuplicateName,
}

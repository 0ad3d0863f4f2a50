using Netcd.Base;
using Netcd.State.Directory.Flags;

namespace Netcd.Server.Jobs.Joining;

/// <summary>
/// A service through which the members of a new cluster find each other, as a starting member uses it.
/// </summary>
public interface IClusterDiscovery
{
    /// <summary>
    /// Registers this member (<paramref name="pairs"/> are its <c>name=url</c> pairs) and waits, without a limit, until
    /// the cluster is complete. Any exception ends the startup.
    /// </summary>
    Task<IReadOnlyList<InitialMember>> JoinAsync(MemberId self, string pairs, CancellationToken cancellation);
}

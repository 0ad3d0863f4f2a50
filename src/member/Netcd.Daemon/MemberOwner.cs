using Netcd.Server;
using Netcd.Server.Loops;

namespace Netcd.Daemon;

/// <summary>
/// The program in which a <see cref="DaemonMember"/> runs: <c>etcd</c>, or a test that uses <c>Netcd.Testing</c>. Only
/// the owner may change the state of the process, such as signals, limits and environment variables, or end it.
/// </summary>
internal sealed class MemberOwner
{
    /// <summary>Called with the error that stopped the member.</summary>
    public required Action<Exception> Fatal { get; init; }

    /// <summary>Called when the member has been removed from its cluster.</summary>
    public required Action Removed { get; init; }

    /// <inheritdoc cref="MemberOptions.OnReopen"/>
    public Action? Reopen { get; init; }

    /// <summary>Whether the member was closed in this process after <see cref="Reopen"/>.</summary>
    public bool IsReopening { get; init; }

    /// <summary>The limit on open files, from which the limit on client connections follows.</summary>
    public required int OpenFilesMax { get; init; }

    /// <summary>Changes the settings that have no flag, such as the disk.</summary>
    public Func<MemberOptions, MemberOptions> Adjust { get; init; } = static options => options;

    /// <summary>Called when the member has read its data.</summary>
    public Action<Member>? Opened { get; init; }

    /// <summary>Called when the member answers its peers. It may not have a leader yet.</summary>
    public Action<Member>? Started { get; init; }
}

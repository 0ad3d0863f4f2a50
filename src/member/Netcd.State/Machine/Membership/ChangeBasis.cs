using System.Buffers.Binary;
using System.Text;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;

namespace Netcd.State.Machine.Membership;

/// <summary>
/// The voters and learners against which a change of members was checked. The leader appends the change only if they
/// are still the same. A follower sends the basis as the context of its MsgProp, which etcd ignores.
/// </summary>
/// <remarks>
/// <code>
/// count of voters | ids of the voters, ascending | ids of the learners, ascending      8 bytes each, big endian
/// </code>
/// An update that only repeats a member's peer URLs adds these, each with a line end, so it replaces no newer ones.
/// </remarks>
public static class ChangeBasis
{
    public static byte[] Of(ConfState configuration)
    {
        ulong[] numbers =
        [
            (ulong)configuration.Voters.Count,
            .. configuration.Voters.Select(id => id.Value).Order(),
            .. configuration.Learners.Select(id => id.Value).Order(),
        ];
        var basis = new byte[numbers.Length * sizeof(ulong)];
        for (var i = 0; i < numbers.Length; i++)
        {
            BinaryPrimitives.WriteUInt64BigEndian(basis.AsSpan(i * sizeof(ulong)), numbers[i]);
        }

        return basis;
    }

    public static byte[] Of(ConfState configuration, IEnumerable<string> peerUrls) =>
        [.. Of(configuration), .. peerUrls.SelectMany(url => Encoding.UTF8.GetBytes($"{url}\n"))];

    /// <param name="basis">The basis of a change.</param>
    /// <param name="configuration">The present configuration.</param>
    /// <param name="peerUrls">The present peer URLs of the member that it changes.</param>
    public static bool Holds(ReadOnlySpan<byte> basis, ConfState configuration, IEnumerable<string> peerUrls) =>
        basis.SequenceEqual(Of(configuration)) || basis.SequenceEqual(Of(configuration, peerUrls));

    /// <summary>
    /// What the leader appends instead of a follower's change whose basis no longer holds. It updates a member that
    /// cannot exist, so every member refuses it, and the follower recognizes the id of its request. The context must be
    /// JSON: etcd 3.7 parses it without a check when it reads its log again.
    /// </summary>
    public static ConfChange OutdatedNotice(ulong requestId) => new()
    {
        Id = requestId, Type = ConfChangeType.UpdateNode, MemberId = MemberId.None, Context = "{}"u8.ToArray(),
    };

    public static bool IsOutdatedNotice(ConfChange change) =>
        change is { Type: ConfChangeType.UpdateNode, MemberId.IsNone: true };
}

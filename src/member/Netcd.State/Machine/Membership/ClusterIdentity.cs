using System.Buffers.Binary;
using System.Text;
using Netcd.Base;

namespace Netcd.State.Machine.Membership;

/// <summary>
/// Ids of members and clusters, derived as in etcd (server/etcdserver/api/membership/member.go, cluster.go). Members
/// with the same flags get the same ids without communicating.
/// </summary>
public static class ClusterIdentity
{
    /// <summary>
    /// First eight bytes of the SHA-1 of the sorted peer URLs, the cluster token and, for a member added at run time,
    /// the second at which it was added.
    /// </summary>
    public static MemberId MemberIdOf(IReadOnlyList<string> peerUrls, string token, DateTimeOffset? added = null)
    {
        var text = new StringBuilder();
        foreach (var url in Sorted(peerUrls))
        {
            text.Append(url);
        }

        text.Append(token);
        if (added is { } time)
        {
            text.Append(time.ToUnixTimeSeconds());
        }

        return new MemberId(IdHash.Of(Encoding.UTF8.GetBytes(text.ToString())));
    }

    /// <summary>First eight bytes of the SHA-1 of the initial members' ids, in ascending order, big-endian.</summary>
    public static ulong ClusterIdOf(IEnumerable<MemberId> firstMembers)
    {
        var ids = firstMembers.Order().ToArray();
        var bytes = new byte[ids.Length * sizeof(ulong)];
        for (var i = 0; i < ids.Length; i++)
        {
            BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(i * sizeof(ulong)), ids[i].Value);
        }

        return IdHash.Of(bytes);
    }

    /// <summary>Returns URLs in the order in which members store them.</summary>
    public static string[] Sorted(IReadOnlyList<string> urls)
    {
        var sorted = urls.ToArray();
        Array.Sort(sorted, StringComparer.Ordinal);
        return sorted;
    }
}

using System.Globalization;
using System.Text;
using System.Text.Json;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.State.Machine.Membership;

/// <summary>
/// Buckets <c>members</c>, <c>members_removed</c> and <c>cluster</c>, from which etcd since 3.6 reads its membership.
/// Writers must have a write section of the backend.
/// </summary>
public sealed class MembershipStore(Backend backend)
{
    public static ReadOnlySpan<byte> RemovedValue => "removed"u8;

    private static ReadOnlySpan<byte> ClusterVersionKey => "clusterVersion"u8;

    private static ReadOnlySpan<byte> DowngradeKey => "downgrade"u8;

    /// <summary>Returns the members and the configuration as stored. The two may contradict each other.</summary>
    public static MembershipView Read(DatabaseOutline database)
    {
        var view = Read(database.Scan);
        view.Configuration = database.ConfState ?? view.Configuration;
        return view;
    }

    public MembershipView Read() => Read(backend.Scan);

    private static MembershipView Read(Func<BucketId, IReadOnlyList<KeyValuePair<byte[], byte[]>>> scan)
    {
        var view = new MembershipView();
        foreach (var (key, value) in scan(BucketId.Members))
        {
            var id = ParseId(key, BucketId.Members);
            view.Set(MemberJson.Read(value, $"bucket members: {id}", out _) with { Id = id });
        }

        foreach (var (key, _) in scan(BucketId.MembersRemoved))
        {
            view.AddRemoved(ParseId(key, BucketId.MembersRemoved));
        }

        foreach (var (key, value) in scan(BucketId.Cluster))
        {
            if (ClusterVersionKey.SequenceEqual(key))
            {
                view.Version = Encoding.UTF8.GetString(value);
            }
        }

        return view;
    }

    /// <summary>Returns the target of the current downgrade, or an empty text.</summary>
    internal string ReadDowngradeTarget() =>
        backend.Get(BucketId.Cluster, DowngradeKey) is { } json ? ParseDowngradeTarget(json) : string.Empty;

    /// <exception cref="CorruptionException">The record is damaged.</exception>
    public static string ParseDowngradeTarget(byte[] json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            return document.RootElement.GetProperty("enabled").GetBoolean()
                ? document.RootElement.GetProperty("target-version").GetString() ?? string.Empty
                : string.Empty;
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            throw new CorruptionException("bucket cluster: downgrade", problem.Message, problem);
        }
    }

    public void Put(ClusterMember member) => backend.Put(BucketId.Members, Key(member.Id), MemberJson.Write(member));

    internal void Remove(MemberId id)
    {
        backend.Delete(BucketId.Members, Key(id));
        backend.Put(BucketId.MembersRemoved, Key(id), RemovedValue.ToArray());
    }

    /// <summary>Deletes the record of a member that does not exist, without marking its id as removed.</summary>
    internal void Delete(MemberId id) => backend.Delete(BucketId.Members, Key(id));

    /// <summary>Deletes the mark that an id was removed.</summary>
    internal void DeleteRemoved(MemberId id) => backend.Delete(BucketId.MembersRemoved, Key(id));

    /// <summary>Stores the cluster version; an empty one means that it is not determined yet.</summary>
    internal void PutVersion(string version)
    {
        if (version.Length == 0)
        {
            backend.Delete(BucketId.Cluster, ClusterVersionKey);
        }
        else
        {
            backend.Put(BucketId.Cluster, ClusterVersionKey, Encoding.UTF8.GetBytes(version));
        }
    }

    internal void PutDowngrade(string target)
    {
        var text = new StringBuilder("{\"target-version\":");
        GoJson.AppendString(text, target);
        text.Append(",\"enabled\":").Append(target.Length > 0 ? "true}" : "false}");
        backend.Put(BucketId.Cluster, DowngradeKey, Encoding.UTF8.GetBytes(text.ToString()));
    }

    private static byte[] Key(MemberId id) => Encoding.ASCII.GetBytes(id.ToString());

    private static MemberId ParseId(ReadOnlySpan<byte> key, BucketId bucket) =>
        ulong.TryParse(key, NumberStyles.AllowHexSpecifier, null, out var id)
            ? new MemberId(id)
            : throw new CorruptionException($"bucket {bucket}", $"'{Convert.ToHexString(key)}' is not a member id");
}

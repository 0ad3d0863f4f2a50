using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Trust.Certificates;

namespace Netcd.Conformance.Trust;

/// <summary>Members and tools of both programs work together if every key is an Ed25519 key.</summary>
public sealed class Ed25519ClusterTests
{
    [Fact]
    public async Task Each_etcdctl_reads_the_writes_of_the_other_whichever_program_leads()
    {
        await using var cluster = new OwnPkiCluster();
        var ca = CertificateDraft.Ca("CA", OwnPkiCluster.NameOf("CA"), PoolKey.Get(PoolKeyKind.Ed25519, 0));
        await File.WriteAllTextAsync(cluster.CaFile, ca.ToPem());
        foreach (var (index, name) in cluster.Members.Select(member => member.Name).Append("client").Index())
        {
            var key = PoolKey.Get(PoolKeyKind.Ed25519, index + 1);
            cluster.WritePair(name, CertificateDraft.Leaf(OwnPkiCluster.NameOf(name), key, ca));
        }

        await cluster.StartAsync();

        foreach (var leader in cluster.Members.DistinctBy(member => member.Kind))
        {
            await cluster.MoveLeaderAsync(leader);
            await WriteAndReadAsync(cluster, Programs.GoEtcdctl, Programs.NetcdCtl, $"{leader.Name}/by-go");
            await WriteAndReadAsync(cluster, Programs.NetcdCtl, Programs.GoEtcdctl, $"{leader.Name}/by-netcd");
        }
    }

    // Writes through each member, and reads through the next one.
    private static async Task WriteAndReadAsync(OwnPkiCluster cluster, string writer, string reader, string key)
    {
        foreach (var (index, member) in cluster.Members.Index())
        {
            await cluster.CtlAsync(writer, member, "put", key, member.Name);
            var next = cluster.Members[(index + 1) % cluster.Members.Count];
            Assert.Equal(member.Name, (await cluster.CtlAsync(reader, next, "get", key, "--print-value-only")).Trim());
        }
    }
}

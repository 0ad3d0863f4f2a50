using Netcd.Setup.Folders;
using Netcd.Setup.Issuing;
using Netcd.Setup.Plans;

namespace Netcd.Setup.Rotating;

/// <summary>
/// Replaces both CAs of a folder. The files of two steps in a row accept each other, so machines may get them in any
/// order. A step is recorded after its files, so an interrupted one is the next one again.
/// </summary>
public sealed class CaRotation(ClusterFolder folder)
{
    /// <summary>An interrupted last step is recorded already, and only its cleanup is left.</summary>
    public RotationStep Next => folder.Plan.Rotation == RotationStep.DropOld
        ? RotationStep.DropOld
        : folder.Plan.Rotation + 1;

    /// <summary>Asks the members whether they use the files of the last step, as the next one requires.</summary>
    public async Task<IReadOnlyList<PortFinding>> CheckAsync(
        IEnumerable<MemberHost> members, CancellationToken cancellation)
    {
        var plan = folder.Plan;
        if (plan.Rotation is not (RotationStep.TrustBoth or RotationStep.Reissue))
        {
            return [];
        }

        var issuer = folder.IssuerOf(plan with { Rotation = RotationStep.Reissue });
        (string, int)[] ports = [(Issuer.ForClients, plan.ClientPort), (Issuer.ForPeers, plan.PeerPort)];
        var probes = new List<Task<PortFinding>>();
        foreach (var member in members)
        {
            foreach (var (side, port) in ports)
            {
                // Go etcd wants a peer to connect from a host that its certificate names, unless it names none.
                var probe = new PortProbe(member, side, port, issuer.Issue(side, $"member {member.Name}", []));
                int[] expected = Next == RotationStep.DropOld ? [plan.Generation + 1] : plan.Trusted;
                probes.Add(probe.RunAsync([.. expected.Select(one => issuer.AuthorityOf(side, one))], cancellation));
            }
        }

        return await Task.WhenAll(probes);
    }

    /// <summary>Carries out <see cref="Next"/>.</summary>
    public void Advance()
    {
        var (files, plan) = (folder.Files, folder.Plan with { Rotation = Next });
        if (Next == RotationStep.TrustBoth)
        {
            // The CAs of an interrupted step may be trusted somewhere already. A damaged old CA is noticed first.
            _ = folder.IssuerOf(folder.Plan).TrustOf(plan.Members, []);
            files.Write(
                [.. Issuer.NewAuthorities(plan, plan.Generation + 1, folder.Now).Where(one => !files.Has(one.Path))]);
        }

        var issuer = folder.IssuerOf(plan);
        files.Write(
        [
            .. issuer.TrustOf(plan.Members, folder.Clients),
            .. Next == RotationStep.Reissue ? issuer.PairsOf(plan.Members, folder.Clients) : [],
        ]);
        folder.Save(plan);
        if (plan.Rotation == RotationStep.DropOld)
        {
            files.Delete(FolderNames.Authority(Issuer.ForClients, plan.Generation));
            files.Delete(FolderNames.Authority(Issuer.ForPeers, plan.Generation));
            folder.Save(
                plan with { Generation = plan.Generation + 1, Rotation = RotationStep.None, FormerMembers = [] });
        }
    }
}

using System.Security.Cryptography;
using System.Text;
using Netcd.Disk;
using Netcd.Setup.Folders;
using Netcd.Setup.Issuing;
using Netcd.Setup.Plans;
using Netcd.Tls.Files;

namespace Netcd.Setup;

/// <summary>Writes the folder of a new cluster. It replaces only what an interrupted run of its own has left.</summary>
public static class ClusterInit
{
    private const int TokenDigits = 12;

    /// <summary>
    /// Returns a plan with the usual ports and places. A cluster on loopback runs in the folder itself; otherwise each
    /// machine gets its files in <c>/etc/etcd</c>.
    /// </summary>
    public static ClusterPlan UsualPlan(IReadOnlyList<MemberHost> members, string root)
    {
        var isLocal = members.All(static one => one.Host.IsLoopback);
        return new ClusterPlan
        {
            Members = members,
            ConfigRoot = isLocal ? root : "/etc/etcd",
            DataRoot = isLocal ? Path.Join(root, FolderNames.Data) : "/var/lib/etcd",
            Token = $"etcd-{RandomNumberGenerator.GetHexString(TokenDigits, lowercase: true)}",
        };
    }

    /// <param name="disk">The disk.</param>
    /// <param name="root">The folder's absolute path.</param>
    /// <param name="plan">The cluster.</param>
    /// <param name="now">The present time.</param>
    /// <param name="validity">How long the certificates of members and clients last.</param>
    /// <exception cref="SetupException">The plan is invalid, or one of the names is taken.</exception>
    public static void Run(IDisk disk, string root, ClusterPlan plan, DateTimeOffset now, TimeSpan validity)
    {
        plan.Check();
        if (ClusterPlan.PathProblem(root, isLocal: true) is { } problem)
        {
            throw new SetupException(problem);
        }

        var folder = new FolderDisk(disk, root);
        var files = FilesOf(plan, root, now, validity);
        string[] names = [.. files.Select(static file => file.Path.Split('/')[0]).Distinct()];
        RefuseTaken(folder, names, folder.Has(FolderNames.Unfinished) ? LeftBehind(folder) : []);
        folder.CreateRoot();
        using var list = folder.Lock(FolderNames.Unfinished);

        // Another run may have ended between the first look and the lock.
        var leftBehind = LeftBehind(folder);
        try
        {
            RefuseTaken(folder, names, leftBehind);
        }
        catch (SetupException) when (leftBehind.Length == 0)
        {
            folder.Delete(FolderNames.Unfinished);
            throw;
        }

        Array.ForEach(leftBehind, folder.Delete);
        list.SetLength(0);
        list.SyncData();
        list.Write(0, Encoding.ASCII.GetBytes(string.Concat(names.Select(static name => name + "\n"))));
        list.SyncData();
        folder.SyncRoot();
        folder.Write(files);
        folder.Delete(FolderNames.Unfinished);
    }

    private static List<FolderFile> FilesOf(ClusterPlan plan, string root, DateTimeOffset now, TimeSpan validity)
    {
        var authorities = Issuer.NewAuthorities(plan, plan.Generation, now);
        var issuer = new Issuer(
            plan,
            path => Array.Find(authorities, one => one.Path == path) is { } ca
                ? new LoadedFile(path, ca.Contents)
                : null,
            now,
            validity);
        return
        [
            .. authorities,
            .. issuer.TrustOf(plan.Members, [ClientFolder.Admin]),
            .. issuer.PairsOf(plan.Members, [ClientFolder.Admin]),
            .. plan.Members.Select(member => ConfigurationText.Unit(plan, member)),
            .. plan.Members.Select(member => ConfigurationText.Member(plan, member, joins: false)),
            ConfigurationText.Client(plan, root, ClientFolder.Admin),
            new FolderFile(FolderNames.Plan, PlanFile.Write(plan with { Days = Math.Max(1, validity.Days) })),
        ];
    }

    // Only whole lines count, and only those that name an entry of the folder itself.
    private static string[] LeftBehind(FolderDisk folder) =>
    [
        .. Encoding.ASCII.GetString(folder.Read(FolderNames.Unfinished).Contents).Split('\n')[..^1]
            .Intersect(folder.List("")).Where(static name => name != FolderNames.Data),
    ];

    private static void RefuseTaken(FolderDisk folder, string[] names, string[] leftBehind)
    {
        if (folder.Has(FolderNames.Plan) && !leftBehind.Contains(FolderNames.Authorities))
        {
            throw new SetupException(
                $"{folder.Root} has a cluster already. Change it with etcdutl certs, or give another --out");
        }

        // Data of an earlier cluster would be started as this one, and its clients renewed with it.
        if (names.Concat([FolderNames.Data, FolderNames.Clients]).Except(leftBehind).FirstOrDefault(folder.Has)
            is { } taken)
        {
            throw new SetupException($"{folder.PathOf(taken)} exists, and init overwrites nothing. Give another --out");
        }
    }
}

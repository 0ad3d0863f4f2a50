using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Disk;
using Netcd.Setup.Folders;
using Netcd.Setup.Plans;
using Netcd.TestKit.Disk;

namespace Netcd.Setup.Tests;

/// <summary>A cluster's folder on a simulated disk. Its checks use the framework's verifier, not netcd's.</summary>
internal static class Sample
{
    public const string Root = "/home/cluster";

    public static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    public static readonly TimeSpan Year = TimeSpan.FromDays(365);

    public static ClusterPlan Plan(string members = "a=10.0.0.1,b=b.example,c=fd00::3") =>
        ClusterInit.UsualPlan([.. members.Split(',').Select(MemberHost.Parse)], Root);

    public static SimDisk Initialized(ClusterPlan? plan = null)
    {
        var disk = new SimDisk();
        ClusterInit.Run(disk, Root, plan ?? Plan(), Now, Year);
        return disk;
    }

    public static string Text(this IDisk disk, string name) =>
        Encoding.UTF8.GetString(new FolderDisk(disk, Root).Read(name).Contents);

    public static void Put(this IDisk disk, string name, string text) =>
        new FolderDisk(disk, Root).Write([new FolderFile(name, text)]);

    /// <summary>Returns every file by its path in the folder.</summary>
    public static SortedDictionary<string, string> Files(this IDisk disk, string folder = "")
    {
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var name in new FolderDisk(disk, Root).List(folder).Select(one => Path.Join(folder, one)))
        {
            foreach (var (path, text) in disk.DirectoryExists($"{Root}/{name}") ? disk.Files(name) : new(StringComparer.Ordinal) { [name] = disk.Text(name) })
            {
                files[path] = text;
            }
        }

        files.Remove(FolderNames.Lock);
        return files;
    }

    /// <summary>Throws unless the file has a certificate with its own key.</summary>
    public static X509Certificate2 Pair(string text) => X509Certificate2.CreateFromPem(text, text);

    public static bool Trusts(string authorities, string pair, DateTimeOffset? at = null)
    {
        using var certificate = Pair(pair);
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.VerificationTime = (at ?? Now).UtcDateTime;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(authorities);
        return chain.Build(certificate);
    }

    /// <summary>Asserts that everybody with the files of one state accepts everybody with those of the other.</summary>
    public static void AssertAccepted(
        IDictionary<string, string> trusting, IDictionary<string, string> presenting, DateTimeOffset? at = null)
    {
        var pairs = presenting.Where(file => file.Key.EndsWith(".pem", StringComparison.Ordinal) && !file.Key.StartsWith("ca/", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(pairs);
        foreach (var (path, pair) in pairs)
        {
            var name = Path.GetFileName(path) == FolderNames.PeerPair ? FolderNames.PeerTrust : FolderNames.ClientTrust;
            var bundles = trusting.Where(file => Path.GetFileName(file.Key) == name).DistinctBy(file => file.Value).ToList();
            Assert.NotEmpty(bundles);
            Assert.All(bundles, bundle => Assert.True(Trusts(bundle.Value, pair, at), $"{bundle.Key} refuses {path}"));
        }
    }

    /// <summary>Cuts the power at each change that an action makes, and returns the disks that are left.</summary>
    public static IEnumerable<SimDisk> Crashes(SimDisk start, Action<SimDisk> action)
    {
        for (var change = 0; ; change++)
        {
            var disk = start.Kill();
            disk.CutPowerAtChange(disk.Changes + change);
            try
            {
                action(disk);
                Assert.True(change > 0, "the action changes nothing");
                break;
            }
            catch (PowerCutException)
            {
            }

            yield return change % 2 == 0 ? disk.Crash(new Base.Prng((ulong)change)) : disk.Kill();
        }
    }
}

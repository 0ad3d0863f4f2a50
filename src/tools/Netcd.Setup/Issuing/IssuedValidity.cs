using System.Security.Cryptography;
using Netcd.Setup.Folders;
using Netcd.Setup.Plans;
using Netcd.Tls.Certificates;
using Netcd.Tls.Files;

namespace Netcd.Setup.Issuing;

/// <summary>Infers the <c>--days</c> of a folder that does not record them.</summary>
internal static class IssuedValidity
{
    /// <summary>Returns the most frequent validity of members and administrator; in a tie, the older one.</summary>
    public static int DaysOf(FolderDisk files, ClusterPlan plan)
    {
        var end = Read(files, FolderNames.Authority(Issuer.ForPeers, plan.SigningGeneration))?.NotAfter;
        return plan.Members.Select(static one => $"{one.Name}/{FolderNames.PeerPair}")
            .Append($"{FolderNames.Admin}/{FolderNames.ClientPair}")
            .Select(path => Read(files, path)).OfType<Certificate>().OrderBy(static one => one.NotBefore)
            .GroupBy(Days).MaxBy(static group => group.Count())?.Key ?? ClusterPlan.UsualDays;

        // A certificate that ends with its CA was cut short.
        int Days(Certificate one) => Math.Clamp(
            (one.NotAfter - one.NotBefore).Days, one.NotAfter == end ? ClusterPlan.UsualDays : 1, ClusterPlan.DaysMax);
    }

    private static Certificate? Read(FolderDisk files, string path)
    {
        try
        {
            return files.Find(path) is { } file ? CertificateFile.ReadFirst(file) : null;
        }
        catch (Exception problem) when (problem is CryptographicException or IOException or UnauthorizedAccessException)
        {
            // A renewal must be able to replace a damaged certificate.
            return null;
        }
    }
}

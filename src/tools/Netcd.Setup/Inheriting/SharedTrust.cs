using System.Security.Cryptography;
using System.Text;
using Netcd.Setup.Folders;
using Netcd.Setup.Issuing;

namespace Netcd.Setup.Inheriting;

/// <summary>Carries the CAs that the operator has added over to a new member or client.</summary>
internal sealed class SharedTrust(FolderDisk files, Issuer issuer, Inheritance report)
{
    /// <param name="trust">A file of trusted CAs.</param>
    /// <param name="groups">The file gets a CA if all folders of one group have it.</param>
    public FolderFile Extend(FolderFile trust, params IEnumerable<string>[] groups)
    {
        var (name, text) = (Path.GetFileName(trust.Path), new StringBuilder(Encoding.ASCII.GetString(trust.Contents)));
        var present = Array.ConvertAll(groups, group => group.Where(one => files.Has($"{one}/{name}")).ToList());
        var added = present.SelectMany(static group => group).Distinct()
            .SelectMany(folder => issuer.AddedTo($"{folder}/{name}").Select(ca => (Folder: folder, Ca: ca)))
            .GroupBy(static one => PemEncoding.WriteString("CERTIFICATE", one.Ca.Raw.Span));
        foreach (var same in added.Where(one => !text.ToString().Contains(one.Key, StringComparison.Ordinal)))
        {
            var holders = same.Select(static one => one.Folder).Distinct().ToList();
            var title = $"{name}: the CA {same.First().Ca.SubjectText}";
            if (Array.Exists(present, group => group.Count > 0 && group.TrueForAll(holders.Contains)))
            {
                text.Append(same.Key).Append('\n');
                report.Carried.Add(title);
            }
            else
            {
                report.Open.Add($"{title} is not carried over: it is only in {string.Join(", ", holders)}");
            }
        }

        return new FolderFile(trust.Path, text.ToString());
    }
}

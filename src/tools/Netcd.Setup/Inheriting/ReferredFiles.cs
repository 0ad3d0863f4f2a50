using Netcd.Setup.Folders;
using Netcd.Setup.Plans;

namespace Netcd.Setup.Inheriting;

/// <summary>Copies the files that shared settings refer to, such as the keys of tokens, and names the others.</summary>
internal sealed class ReferredFiles(FolderDisk files, ClusterPlan plan, MemberHost member, Inheritance report)
{
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal)
    {
        FolderNames.ServerPair, FolderNames.PeerPair, FolderNames.ClientTrust, FolderNames.PeerTrust,
        FolderNames.Configuration, FolderNames.Unit,
    };

    public List<FolderFile> Copies { get; } = [];

    public void Add(string key, string value, MemberHost[] models)
    {
        var folder = plan.ConfigFolder(member) + "/";
        foreach (var path in value.Split(['"', ',', '=']).Where(static one => one.StartsWith('/')))
        {
            var name = path.StartsWith(folder, StringComparison.Ordinal) ? path[folder.Length..] : path;
            if (!_seen.Add(name))
            {
                continue;
            }

            // Only the certificate of several members may fit a further one. Subfolders have a member's own state.
            var isOwn = name.Contains('/') || (models.Length == 1 && key.Split(['/', '-']) is [.., "cert" or "key", _]);
            var found = isOwn ? [] : Array.ConvertAll(models, one => files.Find($"{one.Name}/{name}")?.Contents);
            if (found is [{ } first, ..] && Array.TrueForAll(found, one => first.AsSpan().SequenceEqual(one)))
            {
                Copies.Add(new FolderFile($"{member.Name}/{name}", first));
                report.Carried.Add($"the file {name}");
            }
            else
            {
                report.Open.Add($"{FolderNames.Configuration}: {key} needs {path} on the member's machine"
                    + (key is "data-dir" or "wal-dir" ? ", without the files of an earlier member" : ""));
            }
        }
    }
}

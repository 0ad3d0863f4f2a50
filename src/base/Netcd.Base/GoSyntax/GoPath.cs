namespace Netcd.Base.GoSyntax;

/// <summary>
/// Joins paths like Go's path/filepath. <c>..</c> removes the name before it, even if that is a symbolic link: etcd
/// finds data directories this way.
/// </summary>
public static class GoPath
{
    /// <summary>The shortest form of a path; <c>.</c> for an empty one.</summary>
    public static string Clean(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        var isRooted = path.StartsWith('/');
        var names = new List<string>();
        foreach (var name in path.Split('/'))
        {
            switch (name)
            {
                case "" or ".":
                case ".." when names.Count == 0 && isRooted:
                    break;
                case ".." when names is [.., not ".."]:
                    names.RemoveAt(names.Count - 1);
                    break;
                default:
                    names.Add(name);
                    break;
            }
        }

        var joined = string.Join('/', names);
        return isRooted ? "/" + joined : joined.Length == 0 ? "." : joined;
    }

    /// <summary>Appends a name to a directory; an empty directory adds nothing.</summary>
    public static string Join(string directory, string name)
    {
        ArgumentNullException.ThrowIfNull(directory);
        return Clean(directory.Length == 0 ? name : $"{directory}/{name}");
    }
}

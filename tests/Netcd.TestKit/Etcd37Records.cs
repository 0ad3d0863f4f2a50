namespace Netcd.TestKit;

/// <summary>The metrics, flags and answers that were recorded with etcd 3.7.1.</summary>
public static class Etcd37Records
{
    /// <summary>Returns the text of a file, such as <c>metrics/3.7.1.txt</c>.</summary>
    public static string Text(string path)
    {
        using var folders = new Etcd37Folders(path);
        return File.ReadAllText(folders.Path(path));
    }

    /// <summary>Returns its lines.</summary>
    public static string[] Lines(string path) => Text(path).Split('\n', StringSplitOptions.RemoveEmptyEntries);
}

using System.Security.Cryptography;

namespace Netcd.Offline.Tests.Support;

/// <summary>
/// Records contents and times of files and directories, to check later that nothing accessed or changed them.
/// </summary>
internal sealed class FileTraces
{
    private readonly string _path;
    private readonly List<string> _names;
    private readonly List<string> _contents;
    private readonly List<string> _times;

    private FileTraces(string path)
    {
        _path = path;
        _names = List();
        _contents = [.. _names.Select(Content)];

        // With an old access time, every later access is visible, even if the system updates the time only once a day.
        foreach (var name in _names)
        {
            File.SetLastAccessTimeUtc(name, DateTime.UtcNow.AddDays(-3));
        }

        _times = [.. _names.Select(Times)];
    }

    /// <param name="path">A file, or a directory with all its contents.</param>
    public static FileTraces Take(string path) => new(path);

    public void AssertUnchanged()
    {
        Assert.Equal(_times, _names.Select(Times));
        Assert.Equal(_names, List());
        Assert.Equal(_contents, _names.Select(Content));
    }

    private static string Content(string path) =>
        Directory.Exists(path) ? path : $"{path} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))}";

    private static string Times(string path) =>
        $"{path} {File.GetLastWriteTimeUtc(path):O} {File.GetLastAccessTimeUtc(path):O}";

    private List<string> List() => Directory.Exists(_path)
        ? [_path, .. Directory.EnumerateFileSystemEntries(_path, "*", SearchOption.AllDirectories).Order()]
        : [_path];
}

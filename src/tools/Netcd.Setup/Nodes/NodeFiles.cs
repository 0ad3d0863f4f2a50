using System.Net;
using System.Text;
using Netcd.Base;

namespace Netcd.Setup.Nodes;

/// <summary>Reads a machine's settings. A file that is missing differs from one that may not be read.</summary>
/// <param name="root">Stands before each path. It is empty for this machine.</param>
public sealed class NodeFiles(string root)
{
    // Far above any manifest, unit or certificate.
    private const int BytesMax = 1 << 20;

    public static NodeFiles OfMachine { get; } = new("");

    /// <summary>Returns the host name, as systemd fills it in for <c>%H</c>.</summary>
    internal string HostName => ReadText("/proc/sys/kernel/hostname")?.Trim() ?? "";

    /// <summary>Whether the file exists.</summary>
    /// <exception cref="NodeException">It cannot be read.</exception>
    public bool CanRead(string path) => Read(path) is not null;

    /// <summary>Whether the directory has a member's data, as far as the user may see.</summary>
    public bool HasData(string dataDirectory)
    {
        try
        {
            return List($"{dataDirectory}/member").Count > 0;
        }
        catch (NodeException)
        {
            return true;
        }
    }

    /// <summary>Whether a program may listen at the URL. It makes no connection, which a member would log.</summary>
    public bool MayListen(Uri url) => !File.Exists($"{root}/proc/net/tcp") || SocketsAt(url).Any();

    /// <summary>Returns the inodes of the sockets that may listen at the URL.</summary>
    internal IEnumerable<string> SocketsAt(Uri url)
    {
        const string Listening = "0A";
        const int InodeColumn = 9;
        var tables = new[] { $"{root}/proc/net/tcp", $"{root}/proc/net/tcp6" }.Where(File.Exists);
        var address = IPAddress.TryParse(url.Host, out var parsed) && url.HostNameType == UriHostNameType.IPv4
            ? $"{BitConverter.ToUInt32(parsed.GetAddressBytes()):X8}"
            : "";

        // The kernel lists the listeners first, each with its address in hexadecimal digits.
        return tables.SelectMany(table => File.ReadLines(table).Skip(1)
                .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .TakeWhile(static row => row is [_, _, _, Listening, ..]))
            .Where(row => row[1].EndsWith($"{address}:{url.Port:X4}", StringComparison.Ordinal)
                || row[1].TrimStart('0') == $":{url.Port:X4}")
            .Select(static row => row.ElementAtOrDefault(InodeColumn) ?? "");
    }

    /// <summary>Whether the file begins like a script.</summary>
    internal bool IsScript(string path) => path.StartsWith('/') && File.Exists(root + path) && Guard(path, () =>
    {
        using var file = File.OpenRead(root + path);
        return file.ReadByte() == '#' && file.ReadByte() == '!' ? path : null;
    }) is not null;

    internal bool Exists(string path) => Path.Exists(root + path);

    /// <summary>Returns null if there is no such file. Lines end with a line feed alone.</summary>
    internal string? ReadText(string path) => Read(path) is { } bytes
        ? SavedText.Decode(bytes, Encoding.UTF8).TrimStart('\ufeff').Replace("\r\n", "\n", StringComparison.Ordinal)
        : null;

    /// <summary>Returns null if there is no such file.</summary>
    internal byte[]? Read(string path) => Guard(path, () =>
    {
        if (path.Length == 0 || Directory.Exists(root + path))
        {
            return null;
        }

        using var file = File.OpenRead(root + path);
        using var contents = new MemoryStream();
        var buffer = new byte[16 * 1024];
        while (contents.Length <= BytesMax && file.Read(buffer) is > 0 and var count)
        {
            contents.Write(buffer, 0, count);
        }

        return contents.Length <= BytesMax
            ? contents.ToArray()
            : throw new NodeException($"{path} has more than {BytesMax >> 20} MiB, so it is no file of settings");
    });

    /// <summary>Returns the sorted paths in a folder; none if there is no such folder.</summary>
    internal IReadOnlyList<string> List(string folder) => Guard(
        folder,
        () => File.Exists(root + folder) ? null : Directory.GetFileSystemEntries(root + folder)
            .Select(one => $"{folder}/{Path.GetFileName(one)}").Order(StringComparer.Ordinal).ToList()) ?? [];

    /// <summary>Returns null if there is no such link, or if it may not be read.</summary>
    internal string? ReadLink(string path)
    {
        try
        {
            return new FileInfo(root + path).LinkTarget;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static T? Guard<T>(string path, Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception problem) when (problem is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (UnauthorizedAccessException)
        {
            throw new NodeException($"cannot read {path}: permission denied") { IsDenied = true };
        }
        catch (Exception problem) when (problem is IOException or ArgumentException)
        {
            throw new NodeException($"cannot read {path}: {problem.Message}");
        }
    }
}

using Netcd.Disk;

namespace Netcd.State.Directory.Files;

/// <summary>
/// The file <c>member/last-error</c>, which etcd ignores: why the process last ended by itself. It has a fixed size and
/// is overwritten in place, so that a full disk still takes it. docs/reference/states.md has its lines.
/// </summary>
public sealed class LastError(IDisk disk, string dataDirectory)
{
    private const string FirstLine = "netcd-last-error 1\n";
    private const int Bytes = 2048;

    public string Path { get; } = new DataLayout(dataDirectory, null).LastError;

    /// <summary>Takes the room for an error, and keeps an earlier one. Call it while the data is locked.</summary>
    public void Reserve() => Try(() =>
    {
        using var file = disk.Open(Path, DiskOpenMode.OpenOrCreate);
        if (file.Length < Bytes)
        {
            file.Write(0, Pad(FirstLine));
        }
    });

    public void Write(DateTimeOffset time, Exception failure) => Try(() =>
    {
        var text = string.Join(": ", Causes(failure).Distinct(StringComparer.Ordinal));
        var line = string.Concat(text.Take(Bytes).Select(static c => char.IsControl(c) ? ' ' : c));
        using var file = disk.Open(Path, DiskOpenMode.OpenOrCreate);
        file.Write(0, Pad($"{FirstLine}time {time:u}\nerror {line}"));
        file.SyncData();
    });

    /// <summary>Returns the error; null if there is none, or if the file cannot be read.</summary>
    public string? Read()
    {
        var bytes = new byte[Bytes];
        Try(() =>
        {
            using var file = disk.Open(Path, DiskOpenMode.Read);
            file.Read(0, bytes);
        });
        var text = System.Text.Encoding.UTF8.GetString(bytes);
        return text.StartsWith(FirstLine, StringComparison.Ordinal) && text.Split("\nerror ", 2) is [_, var error]
            ? error.Trim()
            : null;
    }

    private static IEnumerable<string> Causes(Exception? failure)
    {
        for (; failure is not null; failure = failure.InnerException)
        {
            yield return failure.Message;
        }
    }

    // A long text is cut between two characters.
    private static byte[] Pad(string text)
    {
        var bytes = new byte[Bytes];
        System.Text.Unicode.Utf8.FromUtf16(text, bytes.AsSpan(..^1), out _, out var length);
        bytes.AsSpan(length).Fill((byte)' ');
        bytes[^1] = (byte)'\n';
        return bytes;
    }

    private static void Try(Action write)
    {
        try
        {
            write();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // The log has the error too, and the disk may be its cause.
        }
    }
}

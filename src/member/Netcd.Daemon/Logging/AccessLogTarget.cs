using Microsoft.Win32.SafeHandles;
using Netcd.Base;
using Netcd.Disk;

namespace Netcd.Daemon.Logging;

/// <summary>Where <c>--access-log</c> goes.</summary>
/// <param name="stream">The output, without a buffer.</param>
/// <param name="file">Its path if it is a regular file; otherwise null.</param>
internal sealed class AccessLogTarget(Stream stream, string? file) : IDisposable
{
    // The system never mixes so short a write to a pipe with those of other writers, such as the member's log lines.
    private const int PipePieceBytes = 4096;
    private const int FilePieceBytes = 256 * 1024;

    public Stream Stream => stream;

    /// <summary>The longest write, unless one line is longer.</summary>
    public int PieceBytes => file is null ? PipePieceBytes : FilePieceBytes;

    /// <exception cref="StartException">The file cannot be opened.</exception>
    public static AccessLogTarget Open(string name, LogRotation rotation)
    {
        if (name is "stdout" or "stderr")
        {
            return new(OpenStandard(isOutput: name == "stdout"), file: null);
        }

        var path = SystemPath.Of(name);
        try
        {
            // Names of keys and users are not for everybody.
            const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            return new(new RotatingFile(path, rotation, TimeProvider.System, Mode), SpecialFile.Is(path) ? null : path);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new StartException(
                $"cannot open --access-log={GoText.Quote(name)}: {FileErrors.Text("open", path, problem)}", problem);
        }
    }

    public bool EndsInsideLine()
    {
        try
        {
            using var reader = file is null
                ? null
                : File.OpenHandle(file, share: FileShare.ReadWrite | FileShare.Delete);
            Span<byte> last = [(byte)'\n'];
            return reader is not null && RandomAccess.GetLength(reader) is > 0 and var length
                && RandomAccess.Read(reader, last, length - 1) == 1 && last[0] != '\n';
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    public void Dispose() => stream.Dispose();

    // The console's streams hide that a pipe is closed. A FileStream would write to a file at an offset of its own.
    private static Stream OpenStandard(bool isOutput)
    {
        var direct = new FileStream(new SafeFileHandle(isOutput ? 1 : 2, ownsHandle: false), FileAccess.Write, 0);
        if (!direct.CanSeek)
        {
            return direct;
        }

        direct.Dispose();
        return isOutput ? Console.OpenStandardOutput() : Console.OpenStandardError();
    }
}

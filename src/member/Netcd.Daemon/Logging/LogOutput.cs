using System.Buffers;
using Netcd.Base;
using Netcd.Disk;

namespace Netcd.Daemon.Logging;

/// <summary>Writes log lines to their outputs, one at a time and each as a whole.</summary>
/// <param name="streams">The outputs. Each receives every line.</param>
/// <param name="last">An additional output for lines that explain why the process ends; null if one of the others
/// already shows them.</param>
internal sealed class LogOutput(IReadOnlyList<Stream> streams, Stream? last = null) : IDisposable
{
    private const string Nothing = "/dev/null";

    // Readable and writable by everybody, except for what the process's umask removes.
    private const UnixFileMode NewFileMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    private static readonly SearchValues<char> SchemeLetters = SearchValues.Create(
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+-.");

    private readonly Lock _lock = new();
    private readonly ArrayBufferWriter<byte> _buffer = new(512);

    /// <summary>
    /// Opens the outputs of <c>--log-outputs</c>. Files are appended to, and rotated if this is configured.
    /// </summary>
    /// <remarks>
    /// As in etcd, <c>/dev/null</c> in the list disables the other outputs (client/pkg/logutil/zap.go).
    /// </remarks>
    /// <exception cref="FlagValueException">An output cannot be opened.</exception>
    public static LogOutput Open(IReadOnlyCollection<string> names, LogRotation? rotation, bool console = false)
    {
        var distinct = names.Contains(Nothing, StringComparer.Ordinal)
            ? [Nothing]
            : names.Select(static name => name == "default" ? "stderr" : name)
                .Distinct(StringComparer.Ordinal).ToList();
        return new(
            [.. distinct.Select(name => Queued(OpenOne(name, rotation)))],
            distinct.Any(IsShown) ? null : Queued(Console.OpenStandardError()));

        QueuedLogStream Queued(Stream output) => new(output, lines => DescribeLoss(lines, console));
    }

    /// <summary>From now on, a caller does not wait for the outputs of <see cref="Open"/>.</summary>
    public void WriteInBackground()
    {
        foreach (var queue in streams.Append(last).OfType<QueuedLogStream>())
        {
            queue.Start();
        }
    }

    /// <summary>
    /// Writes a line. A line that explains why the process ends is always shown, even if the log goes only to files.
    /// </summary>
    public void Write(Action<IBufferWriter<byte>> writeLine, bool endsProcess = false)
    {
        lock (_lock)
        {
            _buffer.ResetWrittenCount();
            writeLine(_buffer);
            foreach (var stream in streams)
            {
                WriteTo(stream, endsProcess);
            }

            if (endsProcess && last is not null)
            {
                WriteTo(last, endsProcess);
            }
        }
    }

    public void Dispose()
    {
        foreach (var stream in streams)
        {
            stream.Dispose();
        }

        last?.Dispose();
    }

    private static bool IsShown(string name) => name is "stderr" or "stdout" or "systemd/journal";

    private static byte[] DescribeLoss(long lines, bool console)
    {
        var line = new ArrayBufferWriter<byte>();
        ZapFormatter.Write(
            line, console, TimeProvider.System.GetLocalNow(), LogLevel.Warning, "daemon/main",
            QueuedLogStream.LossMessage, [new("lines", lines)], null);
        return line.WrittenSpan.ToArray();
    }

    private void WriteTo(Stream stream, bool endsProcess)
    {
        if (endsProcess && stream is QueuedLogStream queue)
        {
            queue.WriteLast(_buffer.WrittenSpan);
        }
        else
        {
            LogStream.TryWrite(stream, _buffer.WrittenSpan);
        }
    }

    private static Stream OpenOne(string name, LogRotation? rotation) => name switch
    {
        "stderr" => Console.OpenStandardError(),
        "systemd/journal" => new JournalStream(JournalStream.SystemSocket, Console.OpenStandardError()),
        "stdout" => Console.OpenStandardOutput(),
        _ => OpenFile(name, rotation),
    };

    // Like sink.go and open.go in go.uber.org/zap.
    private static Stream OpenFile(string name, LogRotation? rotation)
    {
        var colon = name.IndexOf(':', StringComparison.Ordinal);
        var scheme = colon > 0 && char.IsAsciiLetter(name[0])
            && name.AsSpan(0, colon).IndexOfAnyExcept(SchemeLetters) < 0 ? name[..colon].ToLowerInvariant() : "";
        if (scheme is not ("" or "file"))
        {
            throw Closed(name, $"no sink found for scheme {GoText.Quote(scheme)}");
        }

        var path = scheme.Length == 0 ? name
            : name.StartsWith("file://", StringComparison.OrdinalIgnoreCase) ? name["file://".Length..]
            : name["file:".Length..];
        path = SystemPath.Of(path);
        try
        {
            return rotation is not null
                ? new RotatingFile(path, rotation, TimeProvider.System)
                : AppendedFile.Open(path, NewFileMode);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Closed(name, FileErrors.Text("open", path, problem));
        }
    }

    private static FlagValueException Closed(string name, string reason) =>
        new($"open sink {GoText.Quote(name)}: {reason}");
}

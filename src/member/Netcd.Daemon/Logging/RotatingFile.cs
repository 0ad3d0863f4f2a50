using Netcd.Disk;

namespace Netcd.Daemon.Logging;

/// <summary>
/// A log file that is renamed when it is full, with the time in its new name, and then created again with the same mode
/// and owner. If another program renames or deletes it, the next write goes to the path again. Its directory is
/// created if it does not exist. Supports one writer at a time.
/// </summary>
/// <remarks>
/// <code>
/// etcd.log                                   being written
/// etcd-2026-11-27T14-03-59.123.log           set aside
/// etcd-2026-11-27T13-00-00.000.log.gz        and compressed
/// </code>
/// </remarks>
internal sealed class RotatingFile : LogStream
{
    private const UnixFileMode NewFileMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    // logrotate renames the file and then creates the next one, and complains if that exists already.
    private static readonly TimeSpan ReplacementTime = TimeSpan.FromMilliseconds(100);

    private readonly string _path;
    private readonly LogRotation _rotation;
    private readonly TimeProvider _time;
    private readonly OldLogFiles _old;
    private readonly UnixFileMode _mode;

    // A device or pipe is never full, and must not be renamed.
    private readonly bool _isSpecial;

    // Null if the file could not be opened again. The next line tries it again.
    private FileStream? _file;
    private bool _hasComplained;

    // Compresses full files in the background. This takes seconds, and must not delay log lines.
    private Thread? _tidying;

    // 1 at the start and after each rotation, until the old files have been checked. Changed with Interlocked.
    private int _isUntidy;

    public RotatingFile(string path, LogRotation rotation, TimeProvider time, UnixFileMode mode = NewFileMode)
    {
        _mode = mode;
        _path = Path.GetFullPath(path);
        _rotation = rotation;
        _time = time;
        _old = new OldLogFiles(_path, rotation);
        _isSpecial = SpecialFile.Is(_path);
        _file = Open(mode);
        if (!_isSpecial)
        {
            // The process may have been killed while it compressed a file.
            BeginTidying();
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (!_isSpecial && _file is not null && !AppendedFile.IsAt(_file, _path))
        {
            CloseFile();
            Thread.Sleep(File.Exists(_path) ? TimeSpan.Zero : ReplacementTime);
        }

        if (!_isSpecial && _file is { Length: > 0 } file && file.Length + buffer.Length > _rotation.MaxBytes)
        {
            CloseFile();
            try
            {
                Rotate();
            }
            catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
            {
                // Continue logging to the existing file.
                Complain(problem);
            }
        }

        _file ??= Open(_mode);
        _file.Write(buffer);
    }

    public override void Flush() => _file?.Flush();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            CloseFile();
            _tidying?.Join();
            Tidy();
        }

        base.Dispose(disposing);
    }

    private FileStream Open(UnixFileMode mode)
    {
        // A private file gets private directories. One of them may be the data directory, which does not exist yet.
        var directory = Path.GetDirectoryName(_path) ?? "/";
        if (_mode.HasFlag(UnixFileMode.OtherRead))
        {
            Directory.CreateDirectory(directory);
        }
        else if (!Directory.Exists(directory))
        {
            RealDisk.Instance.CreateDirectory(directory);
        }

        return AppendedFile.Open(_path, mode);
    }

    private void CloseFile()
    {
        _file?.Dispose();
        _file = null;
    }

    private void Rotate()
    {
        if (!File.Exists(_path))
        {
            // The file was deleted.
            return;
        }

        var mode = File.GetUnixFileMode(_path);
        var owner = FileOwner.Of(_path);

        // A small file can fill within a millisecond, and must not replace the one before.
        var moment = Now;
        while (File.Exists(_old.NameAt(moment)))
        {
            moment = moment.AddMilliseconds(1);
        }

        File.Move(_path, _old.NameAt(moment), overwrite: true);
        _file = Open(mode);
        File.SetUnixFileMode(_file.SafeFileHandle, mode); // The umask may have removed permissions.
        owner?.TryGive(_path);

        BeginTidying();
    }

    private void BeginTidying()
    {
        Volatile.Write(ref _isUntidy, 1);
        if (_tidying is not { IsAlive: true })
        {
            _tidying = new Thread(Tidy) { IsBackground = true, Name = "old log files" };
            _tidying.Start();
        }
    }

    private void Complain(Exception problem)
    {
        if (!_hasComplained)
        {
            _hasComplained = true;
            Console.Error.WriteLine($"cannot rotate the log file {_path}; it keeps growing: {problem.Message}");
        }
    }

    private DateTimeOffset Now => _rotation.LocalTime ? _time.GetLocalNow() : _time.GetUtcNow();

    private void Tidy()
    {
        while (Interlocked.Exchange(ref _isUntidy, 0) != 0)
        {
            try
            {
                _old.Tidy(Now);
            }
            catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
            {
                // Tried again after the next rotation.
            }
        }
    }
}

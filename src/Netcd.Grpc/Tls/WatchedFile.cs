namespace Netcd.Grpc.Tls;

/// <summary>
/// A small configuration file that is read again when it has changed. The path is resolved each time, so that a file
/// replaced by a rename or a symbolic link is noticed, as when Kubernetes updates a mounted secret. A pipe is read only
/// once. Not thread safe.
/// </summary>
public sealed class WatchedFile(string path, TimeProvider time)
{
    // File systems have coarse timestamps. Within this time, equal timestamps do not prove that the file is unchanged.
    private static readonly TimeSpan StampTrust = TimeSpan.FromSeconds(2);

    private DateTime _writtenAt;
    private long _length = -1;
    private byte[] _contents = [];
    private bool _isPipe;

    public string Path { get; } = path;

    /// <summary>The bytes that were read last.</summary>
    public byte[] Contents => _contents;

    /// <summary>The same bytes, for reading certificates and keys.</summary>
    public PemFile Pem => new(Path, _contents);

    /// <summary>
    /// Reads the file if it may have changed. Returns true if its contents differ from the previous ones.
    /// </summary>
    /// <exception cref="IOException">The file cannot be read. The message is Go's in the common cases.</exception>
    public bool Refresh()
    {
        if (_isPipe)
        {
            return false;
        }

        try
        {
            using var handle = File.OpenHandle(Path, options: FileOptions.SequentialScan);
            using var stream = new FileStream(handle, FileAccess.Read, bufferSize: 0);
            var writtenAt = File.GetLastWriteTimeUtc(handle);
            var length = stream.CanSeek ? stream.Length : 0;
            if (writtenAt == _writtenAt && length == _length && time.GetUtcNow().UtcDateTime - writtenAt > StampTrust)
            {
                return false;
            }

            using var copy = new MemoryStream();
            stream.CopyTo(copy);
            var contents = copy.ToArray();
            var isChanged = _length < 0 || !contents.AsSpan().SequenceEqual(_contents);
            (_writtenAt, _length, _contents) = (writtenAt, length, contents);
            _isPipe = !stream.CanSeek;
            return isChanged;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw PemFile.ReadError(Path, error);
        }
    }
}

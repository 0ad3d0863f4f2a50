namespace Netcd.Tls.Files;

/// <summary>
/// A small configuration file that is read again and compared. Its time and length prove nothing: copies keep the
/// time, and a new revocation list can have the old length. The path is resolved each time, so that a file replaced by
/// a rename or a symbolic link is noticed, as when Kubernetes updates a mounted secret. A pipe is read only once. Not
/// thread safe.
/// </summary>
internal sealed class PolledFile(string path)
{
    private byte[]? _contents;
    private bool _isPipe;

    public string Path { get; } = path;

    /// <summary>The bytes that were read last.</summary>
    public byte[] Contents => _contents ?? [];

    /// <summary>The same bytes, for reading certificates and keys.</summary>
    public LoadedFile Loaded => new(Path, Contents);

    /// <summary>Reads the file. Returns true if its contents differ from the previous ones.</summary>
    /// <exception cref="IOException">The file cannot be read. The message is Go's in the common cases.</exception>
    public bool Refresh()
    {
        var before = _contents;
        _contents = _isPipe ? before : LoadedFile.Read(Path, before, out _isPipe);
        return _contents != before;
    }
}

using System.ComponentModel;
using Netcd.Tls.Files;

namespace Netcd.Grpc.Tls;

/// <inheritdoc cref="PolledFile"/>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WatchedFile(string path)
{
    private readonly PolledFile _file = new(path);

    /// <param name="path">The file.</param>
    /// <param name="time">Not used.</param>
    public WatchedFile(string path, TimeProvider time)
        : this(path) => ArgumentNullException.ThrowIfNull(time);

    public string Path => _file.Path;

    /// <summary>The bytes that were read last.</summary>
    public byte[] Contents => _file.Contents;

    /// <summary>The same bytes, for reading certificates and keys.</summary>
    public PemFile Pem => new(Path, Contents);

    /// <inheritdoc cref="PolledFile.Refresh"/>
    public bool Refresh() => _file.Refresh();
}

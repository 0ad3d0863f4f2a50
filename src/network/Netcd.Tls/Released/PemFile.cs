using System.ComponentModel;
using Netcd.Tls.Files;

namespace Netcd.Grpc.Tls;

/// <summary>The contents of a PEM file.</summary>
/// <param name="Path">The file's path, for messages.</param>
/// <param name="Contents">All bytes of the file.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct PemFile(string Path, byte[] Contents)
{
    internal LoadedFile Loaded => new(Path, Contents);

    /// <inheritdoc cref="LoadedFile.Read(string)"/>
    public static PemFile Read(string path) => new(path, LoadedFile.Read(path).Contents);
}

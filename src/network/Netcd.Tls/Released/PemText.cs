using System.ComponentModel;
using Netcd.Tls.Files;

namespace Netcd.Grpc.Tls;

/// <summary>
/// Decodes PEM files as people save them: with a byte-order mark, as UTF-16, or with no line break between two blocks.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PemText
{
    /// <summary>Returns text in which each block begins on a line of its own.</summary>
    public static string Decode(ReadOnlySpan<byte> file) => LoadedFile.DecodePem(file);
}

namespace Netcd.Offline.Unpacking;

/// <summary>The formats that <see cref="SniffedStream"/> recognizes.</summary>
internal enum ContentKind
{
    Other,

    /// <summary>A file of bbolt, which may be etcd's or another program's.</summary>
    Database,
    Gzip,
    Zstd,
    Age,
    Zip,
    Tar,
}

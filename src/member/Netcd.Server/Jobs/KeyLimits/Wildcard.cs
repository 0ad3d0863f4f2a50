namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>A part of a <see cref="PrefixPattern"/> that stands for folders of a key, with their slashes.</summary>
internal enum Wildcard
{
    /// <summary><c>*/</c>: any one folder.</summary>
    Folder,

    /// <summary><c>{kind}/</c>: the one or two folders in which Kubernetes keeps a kind of objects.</summary>
    Kind,
}

using System.Text;

namespace Netcd.Setup.Folders;

/// <summary>A file that is to be written, with its path in the cluster's folder.</summary>
internal sealed record FolderFile(string Path, byte[] Contents)
{
    public FolderFile(string path, string text)
        : this(path, Encoding.UTF8.GetBytes(text))
    {
    }
}

using Netcd.Disk;

namespace Netcd.State.Directory.Files;

/// <summary>A small file in <c>member/</c> that one run leaves for the next. A crash never leaves half of it.</summary>
public readonly record struct MarkFile(string Folder, string Name)
{
    public string Path => $"{Folder}/{Name}";

    /// <summary>Returns its first bytes; null if it is missing. A bad sector throws, or makes it empty.</summary>
    internal byte[]? Read(IDisk disk, int bytesMax, bool isEmptyIfBad = false)
    {
        if (!disk.FileExists(Path))
        {
            return null;
        }

        using var file = disk.Open(Path, DiskOpenMode.Read);
        var bytes = new byte[Math.Min(file.Length, bytesMax)];
        try
        {
            file.Read(0, bytes);
            return bytes;
        }
        catch (IOException failure) when (isEmptyIfBad && BadSector.Explains(failure))
        {
            return [];
        }
    }

    /// <summary>Creates or replaces it durably.</summary>
    internal void Replace(IDisk disk, ReadOnlySpan<byte> bytes)
    {
        using (var file = disk.Open(Path + ".tmp", DiskOpenMode.Create))
        {
            file.Write(0, bytes);
            file.SyncData();
        }

        disk.Rename(Path + ".tmp", Path);
        disk.SyncDirectory(Folder);
    }

    /// <summary>Durably deletes it, and what an interrupted write has left.</summary>
    public void Delete(IDisk disk)
    {
        foreach (var path in new[] { Path + ".tmp", Path }.Where(disk.FileExists))
        {
            disk.DeleteFile(path);
            disk.SyncDirectory(Folder);
        }
    }
}

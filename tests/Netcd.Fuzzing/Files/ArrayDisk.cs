using Netcd.Disk;

namespace Netcd.Fuzzing.Files;

/// <summary>One directory of given files. It costs almost nothing to create, unlike the simulated disk.</summary>
internal sealed class ArrayDisk(params ArrayFile[] files) : IDisk
{
    public IDiskFile Open(string path, DiskOpenMode mode) =>
        Array.Find(files, file => file.Path == path) ?? throw new FileNotFoundException(path);

    public bool FileExists(string path) => Array.Exists(files, file => file.Path == path);

    public bool DirectoryExists(string path) => true;

    public long FreeBytes(string directory) => long.MaxValue;

    public IReadOnlyList<string> List(string directory) => Array.ConvertAll(files, file => Path.GetFileName(file.Path));

    public IMappedFile Map(IDiskFile file, long reserveBytes) => (ArrayFile)file;

    public void SyncDirectory(string path) { }

    public void CreateDirectory(string path) => throw new NotSupportedException();

    public void Rename(string from, string to) => throw new NotSupportedException();

    public void DeleteFile(string path) => throw new NotSupportedException();

    public void DeleteDirectory(string path) => throw new NotSupportedException();
}

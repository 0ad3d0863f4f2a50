namespace Netcd.TestKit;

/// <summary>A directory for one test, which is deleted when this object is disposed.</summary>
public sealed class TemporaryDirectory : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("netcd-test-").FullName;

    public string File(string name) => System.IO.Path.Combine(Path, name);

    public void Dispose()
    {
        TestLogs.AddFiles(Path);
        Directory.Delete(Path, recursive: true);
    }
}

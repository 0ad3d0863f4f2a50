using System.Text;

namespace Netcd.Conformance.Durability;

/// <summary>Reads and damages the database of a member, whether that runs or not.</summary>
internal sealed class DamagedFile(string dataDirectory)
{
    public string Path => dataDirectory + "/member/snap/db";

    public async Task<byte[]> ReadAsync()
    {
        // A member has locked the file, and .NET would try to lock it too.
        await Infrastructure.ProcessRunner.RunAsync("cp", [Path, dataDirectory + ".copy"]);
        return await File.ReadAllBytesAsync(dataDirectory + ".copy");
    }

    public async Task WriteAsync(long offset, byte[] bytes)
    {
        await File.WriteAllBytesAsync(dataDirectory + ".copy", bytes);
        string[] arguments = [$"if={dataDirectory}.copy", $"of={Path}", $"seek={offset}", "oflag=seek_bytes", "conv=notrunc"];
        _ = (await Infrastructure.ProcessRunner.RunAsync("dd", arguments)).Success;
    }

    /// <summary>Changes a text wherever it stands, including free pages.</summary>
    public async Task ReplaceAsync(string text, string wrong)
    {
        var content = Encoding.Latin1.GetString(await ReadAsync());
        Assert.Contains(text, content, StringComparison.Ordinal);
        for (var at = 0; (at = content.IndexOf(text, at, StringComparison.Ordinal)) >= 0; at++)
        {
            await WriteAsync(at, Encoding.Latin1.GetBytes(wrong));
        }
    }
}

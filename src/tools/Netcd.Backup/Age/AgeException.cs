namespace Netcd.Backup.Age;

/// <summary>A file cannot be decrypted. The message continues a sentence that begins with the file's name.</summary>
/// <param name="problem">What is wrong.</param>
/// <param name="lacksKey">Whether the file may be sound, and only its key is missing.</param>
public sealed class AgeException(string problem, bool lacksKey = false) : Exception(problem)
{
    public bool LacksKey { get; } = lacksKey;
}

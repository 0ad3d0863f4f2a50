namespace Netcd.Backup.Stores;

/// <summary>A download cannot be resumed, because the file now has other content.</summary>
internal sealed class ReplacedFileException(string url) : IOException($"{url} was replaced during its download");

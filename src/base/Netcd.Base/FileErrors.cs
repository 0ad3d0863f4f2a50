namespace Netcd.Base;

/// <summary>Errors of files, worded as in Go: <c>open /nope: no such file or directory</c>.</summary>
public static class FileErrors
{
    // Linux errno values. .NET passes them on as the HResult of errors for which it has no exception type.
    private const int TooLarge = 27;
    private const int NoSpace = 28;
    private const int ReadOnly = 30;
    private const int QuotaExceeded = 122;

    public static string Text(string operation, string path, Exception problem) =>
        $"{operation} {path}: {Reason(path, problem)}";

    /// <summary>The error of a failed read. Some files, such as directories, can be opened but not read.</summary>
    public static string TextOfRead(string path, Exception problem)
    {
        var wasOpened = problem is not (FileNotFoundException or DirectoryNotFoundException or PathTooLongException)
            && (problem is not UnauthorizedAccessException || Directory.Exists(path));
        return Text(wasOpened ? "read" : "open", path, problem);
    }

    public static string Reason(string path, Exception problem) => problem switch
    {
        FileNotFoundException or DirectoryNotFoundException => "no such file or directory",
        ArgumentException when path.Length == 0 => "no such file or directory",
        UnauthorizedAccessException when Directory.Exists(path) => "is a directory",
        UnauthorizedAccessException => "permission denied",
        PathTooLongException => "file name too long",
        IOException { HResult: TooLarge } => "file too large",
        IOException { HResult: NoSpace } => "no space left on device",
        IOException { HResult: ReadOnly } => "read-only file system",
        IOException { HResult: QuotaExceeded } => "disk quota exceeded",
        _ => problem.Message,
    };
}

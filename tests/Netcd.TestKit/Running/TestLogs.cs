using System.Text;

namespace Netcd.TestKit;

/// <summary>The logs of the running test and its fixtures, which are saved if it fails. Thread safe.</summary>
public sealed class TestLogs
{
    private const int FileBytesMax = 4 << 20;
    private const int NameLengthMax = 150;
    private const int DigestsMax = 16;

    private static readonly AsyncLocal<TestLogs?> Current = new();

    private readonly Lock _gate = new();
    private readonly List<(string Name, Func<string> Read)> _logs = [];
    private int _ofFixtures;

    /// <summary>Collects the logs of the calling flow, which runs one test at a time.</summary>
    public static TestLogs Begin() => Current.Value = new TestLogs();

    /// <summary>Adds a log. It is read after the test has ended and disposed of everything.</summary>
    public static void Add(string name, Func<string> read)
    {
        if (Current.Value is { } logs)
        {
            lock (logs._gate)
            {
                logs._logs.Add((name, read));
            }
        }
    }

    /// <summary>Adds the end of each file <c>*.log</c> in a folder that is about to be deleted.</summary>
    public static void AddFiles(string folder, int depth = 2)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = depth, AttributesToSkip = FileAttributes.ReparsePoint };

        // A pipe has no length, and opening it would block.
        foreach (var file in new DirectoryInfo(folder).EnumerateFiles("*.log", options).Where(file => file.Exists && file.Length > 0))
        {
            var text = ReadEnd(file);
            Add(Path.GetFileNameWithoutExtension(file.Name), () => text);
        }
    }

    public void StartTest()
    {
        lock (_gate)
        {
            _ofFixtures = _logs.Count;
        }
    }

    public void EndTest()
    {
        lock (_gate)
        {
            _logs.RemoveRange(_ofFixtures, _logs.Count - _ofFixtures);
        }
    }

    public bool Contain(string text)
    {
        lock (_gate)
        {
            return _logs.Exists(log => log.Read().Contains(text, StringComparison.Ordinal));
        }
    }

    /// <summary>
    /// Returns the elections and the last lines of the newest logs. Each line begins with a bar, by which
    /// <c>tools/run-tests</c> finds it for its list of failures.
    /// </summary>
    public string Digest()
    {
        lock (_gate)
        {
            return string.Concat(_logs.Index().TakeLast(DigestsMax).SelectMany(log => LogDigest.Of(log.Item.Read())
                .Select(line => $"|   {line}\n").Prepend($"| log {log.Index + 1}, {log.Item.Name}:\n")));
        }
    }

    /// <summary>Writes the logs to a new folder in <paramref name="parent"/>. Returns a line for the test's output.</summary>
    public string Save(string parent, string test)
    {
        lock (_gate)
        {
            var folder = Path.Combine(parent, $"{FileNameOf(test)}-{DateTime.UtcNow:MMdd-HHmmss.fff}");
            try
            {
                foreach (var (index, (name, read)) in _logs.Index())
                {
                    Directory.CreateDirectory(folder);
                    File.WriteAllText(Path.Combine(folder, $"{index + 1:d2}-{FileNameOf(name)}.log"), read());
                }

                return _logs.Count == 0 ? "" : $"The logs are in {folder}\n";
            }
            catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
            {
                return $"The logs could not be saved: {problem.Message}\n";
            }
        }
    }

    private static string FileNameOf(string text) =>
        string.Concat(text.Take(NameLengthMax).Select(one => char.IsAsciiLetterOrDigit(one) || one is '.' or '-' ? one : '_'));

    private static string ReadEnd(FileInfo file)
    {
        try
        {
            using var handle = File.OpenHandle(file.FullName, share: FileShare.ReadWrite | FileShare.Delete);
            var bytes = new byte[Math.Min(file.Length, FileBytesMax)];
            return Encoding.UTF8.GetString(bytes, 0, RandomAccess.Read(handle, bytes, file.Length - bytes.Length));
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return problem.Message;
        }
    }
}

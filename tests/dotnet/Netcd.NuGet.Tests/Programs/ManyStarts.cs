// Starts clusters in a process of their own, prints time and memory, and fails if they leave anything behind.
// The arguments are the number of starts with one member in memory, and the number for each other kind.
using System.Collections;
using System.Diagnostics;
using System.Globalization;
using System.Runtime;
using System.Text.RegularExpressions;
using Netcd.Testing;

const double MiB = 1 << 20;
CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;

// The server's own program knows no cultures, but a test process can have any.
var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
culture.NumberFormat.NumberDecimalSeparator = ",";
culture.NumberFormat.NegativeSign = "\u2212";
CultureInfo.DefaultThreadCurrentCulture = culture;
Environment.SetEnvironmentVariable("ETCD_MAX_TXN_OPS", "not a number");

// The first use of the console installs the runtime's signal handlers.
Console.WriteLine($"before: resident {Environment.WorkingSet / MiB:F0} MiB");
var state = ProcessState();
await MeasureAsync(new(), int.Parse(args[0]));
await MeasureAsync(new() { OnDisk = true }, int.Parse(args[1]));
await MeasureAsync(new() { Members = 3 }, int.Parse(args[1]));
await MeasureAsync(new() { Members = 3, OnDisk = true }, int.Parse(args[1]));

await using (var cluster = await EtcdTestCluster.StartAsync())
{
    using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
    var text = await http.GetStringAsync($"{cluster.Endpoints[0]}/metrics");
    using var ttl = await http.PostAsync($"{cluster.Endpoints[0]}/v3/lease/timetolive", new StringContent("""{"ID":1}"""));
    text += await ttl.Content.ReadAsStringAsync();
    Check(text.Contains("\"-1\"") && !Regex.IsMatch(text, @"\d,\d|\u2212"), "numbers follow the culture of the process");
}

Check(state.SequenceEqual(ProcessState()), $"the process has changed: {string.Join(", ", ProcessState().Except(state))}");

// Test frameworks and containers scan the loaded assemblies. That throws if a type needs a library that is not packaged.
Check(AppDomain.CurrentDomain.GetAssemblies().Sum(assembly => assembly.GetTypes().Length) > 0, "there are no types");

static async Task MeasureAsync(EtcdTestClusterOptions options, int count)
{
    var times = new List<double>();
    var first = Usage();
    var running = first;
    for (var i = 0; i < count; i++)
    {
        var clock = Stopwatch.StartNew();
        await using (var cluster = await EtcdTestCluster.StartAsync(options))
        {
            var put = await cluster.Client.Kv.PutAsync("key", "value");
            times.Add(clock.Elapsed.TotalMilliseconds);
            Check(put.Header.Revision == 2, "the cluster was not empty");
            running = i == count - 1 ? Usage() : running;
        }

        first = i == 0 ? Usage() : first;
    }

    // When Kestrel aborts connections, it starts a timer of one second that nobody can cancel. A fast machine stops
    // dozens of clusters in that time.
    await Task.Delay(TimeSpan.FromSeconds(1.5));
    var last = Usage();
    Console.WriteLine(
        $"{options.Members} {(options.OnDisk ? "on disk" : "in memory")}, {count} starts with a put: first {times[0]:F0} ms, "
        + $"median {times.Order().ElementAt(count / 2):F1} ms; heap {running.Heap:F1} MiB while running, {first.Heap:F1} MiB after "
        + $"the first, {last.Heap:F1} MiB after the last; resident {Environment.WorkingSet / MiB:F0} MiB");
    Check(
        last.Heap < first.Heap + 16 && last.Files < first.Files + 30 && last.Threads < first.Threads + 30
        && last.Timers < first.Timers + 30,
        $"heap, files, threads and timers grew from {first} to {last}");
}

static (double Heap, int Files, int Threads, long Timers) Usage() => (
    GC.GetTotalMemory(forceFullCollection: true) / MiB, Directory.GetFileSystemEntries("/proc/self/fd").Length,
    Directory.GetDirectories("/proc/self/task").Length, Timer.ActiveCount);

static string[] ProcessState()
{
    ThreadPool.GetMinThreads(out var workers, out _);
    return
    [
        .. File.ReadLines("/proc/self/status").Where(line => Regex.IsMatch(line, "^(SigIgn|SigCgt|Umask)")),
        .. File.ReadLines("/proc/self/limits"),
        .. Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Select(pair => $"{pair.Key}={pair.Value}").Order(),
        .. Directory.GetFileSystemEntries(Environment.CurrentDirectory).Order(),
        .. Directory.GetFileSystemEntries(Path.GetTempPath(), "netcd-*").Order(),
        .. Directory.GetFileSystemEntries("/", "netcd-memory-*"),
        $"{workers} workers, {GCSettings.LatencyMode}, {CultureInfo.DefaultThreadCurrentCulture?.NumberFormat.NegativeSign}",
    ];
}

static void Check(bool condition, string failure)
{
    if (!condition)
    {
        Console.Error.WriteLine(failure);
        Environment.ExitCode = 1;
    }
}

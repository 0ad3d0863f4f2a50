using System.Globalization;

namespace Netcd.Load;

/// <summary>The options of the command line; each has a default.</summary>
internal sealed class LoadOptions
{
    private static readonly HashSet<string> Names = new(StringComparer.Ordinal)
    {
        "bare", "before", "cacert", "cert", "cert-key", "clients", "compact-seconds", "conns", "endpoint", "etcdctl",
        "first", "folders", "go", "growth", "idle-seconds", "key", "key-size", "key-space-size", "keys-only", "leases",
        "leases-only", "limit", "list", "list-seconds", "megabytes", "members", "memory-seconds", "netcd", "no-go",
        "nodes", "only", "pid", "pods", "prefix", "put-rate", "puts", "round-trip-ms", "rounds", "scale", "seconds",
        "stalls", "streams", "sync-file", "sync-ms", "tls", "total", "txn-ops", "val-size", "varied",
        "watchers-per-stream",
    };

    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    public LoadOptions(IEnumerable<string> arguments)
    {
        foreach (var argument in arguments)
        {
            var equals = argument.IndexOf('=');
            if (!argument.StartsWith("--", StringComparison.Ordinal))
            {
                throw new LoadException($"not an option: {argument}");
            }

            var name = argument[2..(equals < 0 ? argument.Length : equals)];
            if (!Names.Contains(name))
            {
                throw new LoadException($"unknown option: --{name}");
            }

            _values[name] = equals < 0 ? "true" : argument[(equals + 1)..];
        }
    }

    /// <summary>One or several endpoints, separated by commas. Connections are spread over them.</summary>
    public Uri[] Endpoints =>
        [.. Text("endpoint", "http://127.0.0.1:2379").Split(',').Select(endpoint => new Uri(endpoint))];

    /// <summary>The alternatives of <c>--only</c>, which are separated by bars.</summary>
    public string[] Only => Text("only", "").Split('|', StringSplitOptions.RemoveEmptyEntries);

    public int Connections => Number("conns", 100);

    public int Clients => Number("clients", 1000);

    public int Total => Number("total", 100_000);

    public int KeyBytes => Number("key-size", 8);

    public int ValueBytes => Number("val-size", 256);

    public int KeySpace => Number("key-space-size", 100_000);

    public int Number(string name, int fallback) =>
        !_values.TryGetValue(name, out var text) ? fallback
        : int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number
        : throw new LoadException($"not a number: --{name}={text}");

    public int Positive(string name, int fallback) =>
        Number(name, fallback) is > 0 and var number ? number : throw new LoadException($"--{name} must be at least 1");

    public string Text(string name, string fallback) => _values.GetValueOrDefault(name, fallback);

    /// <summary>Returns the path of a program, which must be given.</summary>
    public string Required(string name) =>
        Has(name) ? Text(name, "") : throw new LoadException($"missing --{name}=PATH");

    public bool Has(string name) => _values.ContainsKey(name);

    /// <summary>Returns the same options with some replaced.</summary>
    public LoadOptions With(params string[] arguments)
    {
        var copy = new LoadOptions(arguments);
        foreach (var (name, value) in _values)
        {
            copy._values.TryAdd(name, value);
        }

        return copy;
    }
}

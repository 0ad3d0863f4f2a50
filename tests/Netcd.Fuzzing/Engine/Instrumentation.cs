using SharpFuzz;

namespace Netcd.Fuzzing.Engine;

/// <summary>Rewrites a copy of the assemblies, so that each branch counts itself in the map of edges.</summary>
internal static class Instrumentation
{
    private static readonly string[] Projects =
        ["Api", "Base", "Bbolt", "Grpc", "Grpc.Server", "Http2", "Peer", "Raft", "Server", "Store", "Tls", "Wal", "Web"];

    // Their branches depend on lengths and checksums, and say nothing about a parser.
    private static readonly string[] LeftOut = ["Netcd.Base.Crc32C", "Netcd.Base.Prng", "Netcd.Base.Invariant"];

    public static void Apply(string folder)
    {
        foreach (var project in Projects)
        {
            Fuzzer.Instrument(
                $"{folder}/Netcd.{project}.dll",
                type => type.StartsWith("Netcd.", StringComparison.Ordinal) && !LeftOut.Any(type.StartsWith),
                Options.Value);
        }
    }
}

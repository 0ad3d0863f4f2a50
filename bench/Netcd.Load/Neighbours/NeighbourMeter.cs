namespace Netcd.Load.Neighbours;

/// <summary>Measures what one greedy client costs a second client and the server, on netcd and on Go etcd.</summary>
internal sealed class NeighbourMeter(LoadOptions options)
{
    private static readonly NeighbourRow[] Table =
    [
        .. RequestRows.All, .. ConnectionRows.All, .. WatchRows.All, .. LeaseRows.All, .. ReadRows.All, .. AuthRows.All,
        .. WebRows.All,
    ];

    private static readonly TimeSpan NetcdLimit = TimeSpan.FromSeconds(30);

    // Go needs minutes for several rows. Stopping it early can only shorten the wait that netcd is compared with.
    private static readonly TimeSpan GoLimit = TimeSpan.FromSeconds(12);

    private readonly int _rounds = options.Positive("rounds", 1);
    private readonly TimeSpan _memoryLimit = TimeSpan.FromSeconds(options.Positive("memory-seconds", 2));

    /// <summary>Prints the table, and returns whether all rows pass.</summary>
    public bool Run()
    {
        var rows = Array.FindAll(Table, row => options.Only.Length == 0 || options.Only.Any(row.Title.Contains));
        LoadException.ThrowUnless(rows.Length > 0, "no row matches --only; --list shows them");
        var percent = options.Positive("scale", 100);
        rows = Array.ConvertAll(rows, row => row with { SizeMax = (int)((long)row.SizeMax * percent / 100) });
        if (options.Has("list"))
        {
            Array.ForEach(rows, row => Console.Out.WriteLine(row.Title));
            return true;
        }

        var netcdProgram = options.Required("netcd");
        var goProgram = options.Has("no-go") ? null : options.Required("go");
        using var bystander = new BystanderProcess();
        Console.Out.WriteLine(
            "| one client | longest wait of another, ms | Go | CPU at a tenth / at the maximum, ms | Go "
            + "| memory left, MiB | Go | verdict |\n|---|---|---|---|---|---|---|---|");
        var failed = 0;
        foreach (var (number, row) in rows.Index())
        {
            Console.Error.WriteLine($"{number + 1} of {rows.Length}: {row.Title}");
            var netcd = Measure(row, netcdProgram, bystander, NetcdLimit, _memoryLimit);
            var go = goProgram is null ? null : Measure(row, goProgram, bystander, GoLimit, memoryLimit: null);
            var failures = string.Join("; ", netcd.Failures(go));
            failed += failures == "" ? 0 : 1;
            Console.Out.WriteLine(
                $"| {row.Title} | {netcd.WaitCell} | {go?.WaitCell} | {netcd.CpuCell} | {go?.CpuCell} "
                + $"| {netcd.MemoryCell} | {go?.MemoryCell} | {(failures == "" ? "ok" : $"FAILS: {failures}")} |");
        }

        Console.Out.WriteLine($"\n{failed} of {rows.Length} rows fail");
        return failed == 0;
    }

    private RowOutcome Measure(
        NeighbourRow row, string program, BystanderProcess bystander, TimeSpan limit, TimeSpan? memoryLimit)
    {
        // A program that cannot do a tenth would only use up the time limit again.
        var tenth = Rounds(row.SizeMax / 10, null);
        return new RowOutcome(tenth, tenth.Exceeded is null ? Rounds(row.SizeMax, memoryLimit) : new TrialFigures());

        TrialFigures Rounds(int size, TimeSpan? memory) => TrialFigures.Of(
            [.. Enumerable.Range(0, _rounds).Select(_ => Trial.Run(row, size, program, bystander, limit, memory))]);
    }
}

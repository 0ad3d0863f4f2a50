using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;

namespace Netcd.Commands.Keys;

/// <summary>The flags that select the two sides of a comparison.</summary>
internal static class CompareFlags
{
    public const string To = "to";
    public const string ToEntry = "to-entry";

    private const string Revisions = "rev";

    public static void AddTo(FlagSet flags, bool takesSecond)
    {
        flags.String(Revisions, "..", "the revisions to compare, as FIRST..SECOND");
        if (takesSecond)
        {
            flags.String(To, "", "compare with this file, directory or backup, at its latest revision");
            flags.String(ToEntry, "", "the same as --entry, for --to");
        }
    }

    /// <summary>Opens the comparison. The opener of the second store is null if there is no flag for it.</summary>
    public static async Task<ComparedStores> OpenAsync(
        Invocation invocation, IStoreReader first, StoreOpener? second, CancellationToken cancellation)
    {
        try
        {
            return await ComparedStores.OpenAsync(
                first,
                invocation.Text(Revisions),
                second is not null && (invocation.Changed(To) || invocation.Changed(ToEntry))
                    ? () => second(invocation)
                    : null,
                cancellation);
        }
        catch (FormatException problem)
        {
            throw new ExitException(ExitCodes.BadArguments, problem.Message);
        }
    }
}

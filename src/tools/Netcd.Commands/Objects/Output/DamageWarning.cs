using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Inspect.Reading;

namespace Netcd.Commands.Objects.Output;

/// <summary>Names a key whose value the API server cannot decode, on standard error.</summary>
internal static class DamageWarning
{
    public static void WarnOfDamage(this ProgramConsole console, StoredKey key, string reason) =>
        console.WriteErrorLine($"warning: {VisibleText.Of(key.Key.Span)} is damaged: {reason}");
}

using System.Globalization;
using Netcd.Commands.Output;
using Netcd.Kubernetes;

namespace Netcd.Commands.Objects;

/// <summary>
/// Comments before the YAML of <c>k8s decode</c>, from which <c>k8s encode</c> learns what the fields do not say.
/// </summary>
internal static class StorageRemarks
{
    private const string ReleaseStart = "# stored by Kubernetes 1.";
    private const string ReleaseEnd = " or older";

    /// <summary>Returns the lines for an object; most objects need none.</summary>
    public static string Of(StoredObject stored) =>
        (stored.IsKnownKind ? "" : ReadableYaml.UnknownKind)
        + (stored.HidesRemovedFields ? $"{ReleaseStart}{stored.Release}{ReleaseEnd}\n" : "");

    public static bool SayProtobuf(string text) => Comments(text).Contains(ReadableYaml.UnknownKind.TrimEnd());

    public static int? ReadRelease(string text) =>
        Comments(text).FirstOrDefault(line => line.StartsWith(ReleaseStart, StringComparison.Ordinal)) is { } found
        && int.TryParse(
            found[ReleaseStart.Length..].Split(' ')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var minor)
            ? minor
            : null;

    private static IEnumerable<string> Comments(string text) =>
        text.Split('\n').Select(line => line.Trim()).TakeWhile(line => line is "" or "---" or ['#', ..]);
}

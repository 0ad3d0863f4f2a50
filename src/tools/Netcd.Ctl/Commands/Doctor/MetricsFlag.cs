using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Ctl.Session;
using Netcd.Live.Observing;

namespace Netcd.Ctl.Commands.Doctor;

/// <summary><c>--metrics-urls</c>, for members whose client port serves only gRPC.</summary>
internal static class MetricsFlag
{
    public const string Name = "metrics-urls";

    public static void AddTo(FlagSet flags) => flags.List(
        Name, [], "Where the members serve metrics, if not on the client port. http://:2381 means each member's host");

    public static MetricsAddresses Read(Invocation invocation) =>
        invocation.List(Name) is var urls && urls.FirstOrDefault(url => !MetricsAddresses.IsValid(url)) is { } bad
            ? throw Arguments.Bad($"--{Name} takes URLs such as http://HOST:2381, not \"{Shown(bad)}\"")
            : new MetricsAddresses(urls);

    private static string Shown(string url) => VisibleText.Of(EndpointSecrets.Hide(url));
}

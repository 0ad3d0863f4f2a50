namespace Netcd.Daemon.Flags;

/// <summary>One command-line flag of the server.</summary>
/// <param name="Name">Name without dashes.</param>
/// <param name="Kind">The type of the value.</param>
/// <param name="Default">The default value as text.</param>
/// <param name="ConfigKey">Dotted key in the configuration file; empty if it cannot be set there.</param>
/// <param name="Section">The heading in <c>--help</c> and in the documentation.</param>
/// <param name="Help">The description for <c>--help</c> and for the documentation.</param>
internal sealed record FlagDefinition(
    string Name, FlagKind Kind, string Default, string ConfigKey, string Section, string Help)
{
    /// <summary>The allowed values of a <see cref="FlagKind.Choice"/>.</summary>
    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>
    /// The flag that replaces this deprecated one, or the feature gate as <c>gate:Name</c>. A warning names it.
    /// </summary>
    public string ReplacedBy { get; init; } = "";

    /// <summary>Why this flag of an earlier release has no effect. A warning contains the text.</summary>
    public string Obsolete { get; init; } = "";

    /// <summary>The name of the flag's environment variable.</summary>
    public string EnvironmentName => "ETCD_" + Name.ToUpperInvariant().Replace('-', '_');
}

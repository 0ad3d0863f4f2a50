using Netcd.TestKit;

namespace Netcd.Conformance.Scenes.Clients;

/// <summary>How clients reach a cluster.</summary>
/// <param name="Name">The name in results; empty if they connect to the members.</param>
/// <param name="Endpoints">The URLs.</param>
internal sealed record ClientRoute(string Name, IReadOnlyList<string> Endpoints)
{
    public TestCertificates? Certificates { get; init; }

    /// <summary>The password of root; null while auth is off.</summary>
    public string? Password { get; init; }
}

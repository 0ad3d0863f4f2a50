namespace Netcd.Conformance.Infrastructure;

/// <summary>The program of a server.</summary>
public enum ServerKind
{
    /// <summary>netcd's server, as built by <c>./publish</c>.</summary>
    Netcd,

    /// <summary>netcd's server on the .NET runtime, as <c>./publish</c> builds it without a C compiler.</summary>
    NetcdOnRuntime,

    /// <summary>The newest real etcd 3.5.</summary>
    Go,

    /// <summary>etcd 3.4.23, the last release before 3.5 that a distribution includes.</summary>
    Go3423,

    /// <summary>etcd 3.5.16, which writes a member to its database only when the member is added.</summary>
    Go3516,

    /// <summary>etcd 3.6, which not every machine has (<see cref="OptionalReleases"/>).</summary>
    Go36,

    /// <summary>etcd 3.7, which not every machine has (<see cref="OptionalReleases"/>).</summary>
    Go37,

    /// <summary>netcd as released at commit d163c43, which <c>tools/get-released</c> builds.</summary>
    NetcdD163c43,

    /// <summary>netcd 0.2.0, the last release without checksums.</summary>
    Netcd020,

    /// <summary>netcd 0.2.1-dev.86, the first state with checksums that must stay compatible.</summary>
    Netcd96a27f5f,

    /// <summary>netcd 0.3.0.</summary>
    Netcd030,

    /// <summary>netcd's server as <c>dotnet build</c> leaves it. It needs an installed .NET runtime.</summary>
    NetcdBuilt,
}

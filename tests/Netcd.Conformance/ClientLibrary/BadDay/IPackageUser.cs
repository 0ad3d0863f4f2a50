namespace Netcd.Conformance.ClientLibrary.BadDay;

/// <summary>A program that uses one of the packages while a member fails.</summary>
internal interface IPackageUser : IAsyncDisposable
{
    /// <summary>Starts with its streams at the member that will fail.</summary>
    Task StartAsync();

    /// <summary>Returns when the work has gone on, although that member has failed or has just come back.</summary>
    Task GoesOnAsync();

    /// <summary>Returns when the program has noticed that there is no quorum.</summary>
    Task StopsAsync();
}

namespace Netcd.Setup.Inheriting;

/// <summary>Tells the operator which edits a new member or client has got, in one line each.</summary>
public sealed class Inheritance
{
    public IList<string> Carried { get; } = [];

    /// <summary>What could not be carried over, or needs more than the folder has.</summary>
    public IList<string> Open { get; } = [];
}

namespace Netcd.Setup.Nodes;

/// <summary>This machine's member cannot be found or used. The message is for the operator.</summary>
public sealed class NodeException(string message) : Exception(message)
{
    /// <summary>Whether the user lacks the permission to read a file.</summary>
    public bool IsDenied { get; init; }
}

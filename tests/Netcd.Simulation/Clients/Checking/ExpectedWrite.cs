using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;

namespace Netcd.Simulation.Clients.Checking;

/// <summary>A call whose request may appear in the log.</summary>
internal sealed class ExpectedWrite(ClientCall call)
{
    public ClientCall Call => call;

    /// <summary>Its entry; 0 while it has none.</summary>
    public int Index { get; set; }

    /// <summary>The model's answer to its entry.</summary>
    public ModelAnswer? Answer { get; set; }

    /// <summary>Whether its client was told that it has no effect.</summary>
    public bool IsRefused { get; set; }
}

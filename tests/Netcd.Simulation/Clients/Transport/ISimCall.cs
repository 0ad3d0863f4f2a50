namespace Netcd.Simulation.Clients.Transport;

/// <summary>The transport's side of a call that is open in a member.</summary>
internal interface ISimCall
{
    /// <summary>Ends the call inside the member, which is about to stop.</summary>
    void Close();
}

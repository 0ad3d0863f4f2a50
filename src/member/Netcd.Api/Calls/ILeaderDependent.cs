namespace Netcd.Api.Calls;

/// <summary>A stream that ends when the member has lost its leader.</summary>
internal interface ILeaderDependent
{
    /// <summary>Called once, on a timer's thread. Must not block.</summary>
    void OnLeaderLost();
}

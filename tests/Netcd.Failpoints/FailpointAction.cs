namespace Netcd.Failpoints;

/// <summary>What a failpoint does when it is reached.</summary>
internal enum FailpointAction
{
    Off,
    Panic,
    Print,
    Sleep,
}

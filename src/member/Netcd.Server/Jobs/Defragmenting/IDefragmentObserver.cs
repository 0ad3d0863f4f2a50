namespace Netcd.Server.Jobs.Defragmenting;

/// <summary>Is told when a defragmentation begins and ends, on any thread.</summary>
public interface IDefragmentObserver
{
    void Started();

    /// <param name="took">Null if the defragmentation has failed.</param>
    void Ended(TimeSpan? took);
}

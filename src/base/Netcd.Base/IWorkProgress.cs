namespace Netcd.Base;

/// <summary>Shows how far a long operation has come, until it is disposed. Any thread may report, and often.</summary>
public interface IWorkProgress : IDisposable
{
    /// <summary>Reports how many bytes of a total are done. The work is a few words, such as "copying".</summary>
    void Report(string work, long done, long total);

    /// <summary>The same for work whose end is unknown. The unit is what is counted, in the plural.</summary>
    void Report(string work, long done, string unit);
}

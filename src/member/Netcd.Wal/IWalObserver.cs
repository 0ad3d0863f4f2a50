namespace Netcd.Wal;

/// <summary>Measures what a log does. The appending thread calls it, so the methods must not block.</summary>
public interface IWalObserver
{
    /// <summary>A sync of the segment or its directory returned.</summary>
    void Synced(TimeSpan duration);

    /// <summary>A write to the segment returned.</summary>
    void Wrote(int bytes, TimeSpan duration);
}

namespace Netcd.Base.TestBuilds;

/// <summary>
/// Lets a simulation draw salts and tokens from its seed. They are in the log, and the length of a record depends on
/// its checksum, so true randomness would change the run.
/// </summary>
public static class SeededSecrets
{
    /// <summary>Always null in a released program, which uses the system's generator.</summary>
    public static Prng? Source
    {
        get => TestBuild.IsOn ? field : null;
        set;
    }
}

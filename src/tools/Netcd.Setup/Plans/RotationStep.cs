namespace Netcd.Setup.Plans;

/// <summary>The steps that replace the CAs. Each must reach all machines before the next one begins.</summary>
public enum RotationStep
{
    None = 0,

    /// <summary>Everybody trusts the old and the new CAs.</summary>
    TrustBoth = 1,

    /// <summary>The new CAs sign all certificates.</summary>
    Reissue = 2,

    /// <summary>Everybody trusts only the new CAs.</summary>
    DropOld = 3,
}

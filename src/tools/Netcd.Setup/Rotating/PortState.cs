namespace Netcd.Setup.Rotating;

public enum PortState
{
    Ready,
    Unreachable,
    RefusesNewCa,
    ShowsOtherCertificate,
}

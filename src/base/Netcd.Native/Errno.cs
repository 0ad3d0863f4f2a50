namespace Netcd.Native;

/// <summary>The Linux error numbers that netcd distinguishes; equal on x64 and arm64.</summary>
public static class Errno
{
    public const int NoPermission = 1;
    public const int NoEntry = 2;
    public const int Interrupted = 4;
    public const int TryAgain = 11;
    public const int NoMemory = 12;
    public const int AccessDenied = 13;
    public const int Exists = 17;
    public const int InvalidArgument = 22;
    public const int NotImplemented = 38;
    public const int NotSupported = 95;
}

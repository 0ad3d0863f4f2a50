namespace Netcd.Grpc;

/// <summary>The result of a call. The message is plain text; the transport percent-encodes it.</summary>
public sealed record Status(StatusCode Code, string Message)
{
    public static readonly Status OK = new(StatusCode.OK, "");

    public bool IsOK => Code == StatusCode.OK;
}

namespace Netcd.CommandLine;

/// <summary>
/// Ends the program with an exit code. If there is a message, <c>Error: message</c> is printed first.
/// </summary>
public class ExitException : Exception
{
    public ExitException(int code, string message)
        : base(message)
    {
        Code = code;
        HasMessage = true;
    }

    public ExitException(int code)
        : base($"exit code {code}")
    {
        Code = code;
    }

    public int Code { get; }

    public bool HasMessage { get; }
}

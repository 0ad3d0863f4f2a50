namespace Netcd.Daemon.Flags;

/// <summary>A flag and its environment variable are both set, so the server does not start.</summary>
internal sealed class EnvironmentConflictException(string variable) : Exception(variable)
{
    public string Variable { get; } = variable;
}

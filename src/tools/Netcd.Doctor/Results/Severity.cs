namespace Netcd.Doctor.Results;

/// <summary>How urgent a finding is. The numbers are the exit codes of the commands.</summary>
public enum Severity
{
    /// <summary>Worth knowing, but nothing is wrong.</summary>
    Note = 0,

    /// <summary>The cluster works, but it will stop or survives fewer failures.</summary>
    Warning = 1,

    /// <summary>Clients fail now, or data is in danger.</summary>
    Critical = 2,
}

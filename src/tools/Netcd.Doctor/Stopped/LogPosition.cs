namespace Netcd.Doctor.Stopped;

/// <param name="Index">The index of an entry.</param>
/// <param name="Term">Its term; zero if the log does not have the entry.</param>
public readonly record struct LogPosition(ulong Index, ulong Term)
{
    public override string ToString() => Term == 0 ? $"index {Index}" : $"index {Index}, term {Term}";
}

using Netcd.CommandLine;
using Netcd.Doctor.Survivors;

namespace Netcd.Commands.Files;

/// <summary>Ends a recovery. A command that knows the machines' layout can still fit the remedies to it.</summary>
public sealed class ObjectionException(Objection objection) : ExitException(ExitCodes.Error, $"{objection}")
{
    public Objection Objection => objection;
}

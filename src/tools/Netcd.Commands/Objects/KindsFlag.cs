using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Kubernetes;

namespace Netcd.Commands.Objects;

/// <summary>The flag <c>--kinds</c>, which names a file that describes more kinds.</summary>
public static class KindsFlag
{
    public const string Name = "kinds";

    public static void AddTo(FlagSet flags) => flags.String(Name, "", "a file that describes more kinds");

    /// <summary>Returns the built-in kinds, and those in the file that the flags name.</summary>
    public static KindTable Read(Invocation invocation)
    {
        var file = invocation.Text(Name);
        if (file.Length == 0)
        {
            return KindTable.BuiltIn;
        }

        try
        {
            using var text = File.OpenText(file);
            return KindTable.BuiltIn.With(text);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new ExitException(ExitCodes.Io, problem.Message);
        }
        catch (ObjectFormatException problem)
        {
            throw new ExitException(ExitCodes.InvalidInput, $"{file}: {problem.Message}");
        }
    }
}

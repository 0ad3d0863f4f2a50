using Netcd.Base.GoSyntax;
using Netcd.CommandLine;

namespace Netcd.Ctl.Session;

/// <summary>Checks the URLs of a member's peer port before any request is sent.</summary>
internal static class PeerUrlArguments
{
    /// <summary>Returns the URLs as they were given, if all of them are valid.</summary>
    public static string[] Read(string text)
    {
        try
        {
            EtcdUrl.ParseList(text);
            return text.Split(',');
        }
        catch (FlagValueException problem)
        {
            throw new ExitException(ExitCodes.Error, problem.Message);
        }
    }
}

using Netcd.Api;
using Netcd.Api.Auth.Tokens;
using Netcd.Store.Auth.Passwords;

namespace Netcd.Daemon.Serving;

/// <summary>Reads <c>--auth-token</c> and <c>--bcrypt-cost</c>.</summary>
internal static class AuthSettings
{
    /// <exception cref="StartException">The flag or one of its key files is invalid.</exception>
    public static AuthTokenSettings Tokens(DaemonOptions options, ILogger logger)
    {
        var cost = options.BcryptCost;
        if (cost is < Bcrypt.CostMin or > Bcrypt.CostMax)
        {
            DaemonLog.InvalidBcryptCost(logger, Bcrypt.CostMin, Bcrypt.CostMax, Bcrypt.DefaultCost, cost);
        }

        try
        {
            var tokens = new AuthTokenSettings(
                options.AuthToken,
                static text => GoDuration.TryParse(text, out var duration) ? duration : null,
                problem => DaemonLog.PublicKeyIgnored(logger, problem));
            if (options.AuthToken == "simple")
            {
                DaemonLog.SimpleTokens(logger);
            }

            return tokens;
        }
        catch (TokenException problem)
        {
            throw new StartException(problem.Message, problem);
        }
    }
}

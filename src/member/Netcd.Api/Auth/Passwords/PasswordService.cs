using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Api.Calls;
using Netcd.Scheduling;
using Netcd.Store.Auth;
using Netcd.Store.Auth.Passwords;

namespace Netcd.Api.Auth.Passwords;

/// <summary>Hashes and checks passwords in the pool for blocking work.</summary>
internal sealed class PasswordService
{
    private const int LoggedNameMax = 64;

    private readonly FairLane _workers;
    private readonly LoginCache _logins = new();
    private readonly int _cost;
    private readonly byte[] _nobody;
    private readonly ILogger _logger;

    /// <param name="cost">--bcrypt-cost.</param>
    /// <param name="logger">Receives rejected logins.</param>
    /// <param name="runtime">Runs the hashing.</param>
    public PasswordService(int cost, ILogger logger, IRuntime runtime)
    {
        _workers = new FairLane(runtime, "passwords", ApiLimits.PasswordThreads, ApiLimits.PasswordsPending);
        _cost = cost is >= Bcrypt.CostMin and <= Bcrypt.CostMax ? cost : Bcrypt.DefaultCost;
        _nobody = Encoding.ASCII.GetBytes($"$2a${_cost:00}${new string('.', 53)}");
        _logger = logger;
    }

    /// <summary>Hashes a password. Returns false if too many passwords are waiting.</summary>
    /// <param name="sender">Stands for the client, which takes turns with others.</param>
    /// <param name="password">The password, at most <see cref="Bcrypt.PasswordBytesMax"/> bytes long.</param>
    /// <param name="failed">Receives an exception.</param>
    /// <param name="then">Receives the hash to store, on a worker thread.</param>
    public bool TryHash(object sender, byte[] password, Action<Exception> failed, Action<byte[]> then) =>
        TryRun(sender, failed, () =>
        {
            var hash = Bcrypt.Hash(password, _cost);
            Array.Clear(password);
            then(hash);
        });

    /// <summary>Whether this password is already known to be the user's. Does not compute a bcrypt hash.</summary>
    public bool Remembers(AuthUser user, ReadOnlySpan<byte> password) =>
        _logins.Contains(_logins.DigestOf(user, password));

    /// <summary>Checks a password. Returns false if too many passwords are waiting.</summary>
    /// <param name="sender">Stands for the client, which takes turns with others.</param>
    /// <param name="user">The user; null for an unknown name, for which the check takes just as long.</param>
    /// <param name="password">The given password.</param>
    /// <param name="failed">Receives an exception.</param>
    /// <param name="then">Receives the result, on a worker thread.</param>
    public bool TryVerify(
        object sender, AuthUser? user, byte[] password, Action<Exception> failed, Action<bool> then) =>
        TryRun(sender, failed, () => then(Verify(user, password)));

    /// <summary>Logs a rejected login.</summary>
    public void Refused(ReadOnlySpan<byte> name, string error) => StructuredLog.Write(
        _logger, LogLevel.Warning, "invalid authentication was requested", ("user", Shown(name)), ("error", error));

    private bool TryRun(object sender, Action<Exception> failed, Action work) => _workers.TryRun(sender, () =>
    {
        try
        {
            work();
        }
        catch (Exception error)
        {
            failed(error);
        }
    });

    private bool Verify(AuthUser? user, byte[] password)
    {
        if (user is null)
        {
            Bcrypt.Verify(_nobody, password);
            return false;
        }

        // An identical login may have been in the queue before this one.
        var digest = _logins.DigestOf(user, password);
        var isRight = _logins.Contains(digest);
        if (!isRight && Bcrypt.Verify(user.Password, password))
        {
            _logins.Add(digest);
            isRight = true;
        }

        if (!isRight)
        {
            StructuredLog.Write(_logger, LogLevel.Information, "invalid password", ("user-name", Shown(user.Name)));
        }

        return isRight;
    }

    // Logs only the beginning of a name.
    private static string Shown(ReadOnlySpan<byte> name) =>
        Encoding.UTF8.GetString(name[..Math.Min(name.Length, LoggedNameMax)]);
}

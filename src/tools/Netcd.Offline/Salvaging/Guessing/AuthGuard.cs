using Netcd.Base;
using Netcd.Offline.Salvaging.Remains;
using Netcd.Server.Shared;
using Netcd.Store.Auth;

namespace Netcd.Offline.Salvaging.Guessing;

/// <summary>Ensures that a snapshot which is not exact has authentication on if the member had.</summary>
internal static class AuthGuard
{
    /// <exception cref="OfflineException">It was on, and the user root is lost.</exception>
    internal static void Run(
        SalvageWork work, MemberRemains remains, StateCopy copy, MemberParts parts, SalvageOptions options,
        SalvageNotes notes)
    {
        var signs = new AuthSigns(parts.Auth) { IsOn = copy.LacksUsers && copy.State.Buckets.HasAuthentication };
        var after = signs.IsOn ? copy.State.Index : LogIndex.Zero;
        foreach (var entry in work.Read("looking for users in the log", remains.Log, after, remains.Last))
        {
            signs.Add(LoggedWrites.RequestOf(entry));
        }

        // The entry that has turned it off may be lost, but a sound state behind the log knows better.
        var isPartial = notes.Verdict == SalvageVerdict.Partial;
        var isKnown = !copy.LacksUsers && copy.State.Index > remains.Log.LastReadable;
        var (auth, wasOn) = (parts.Auth, !isKnown && (signs.IsOn || (signs.IsRequested && isPartial)));
        using var section = parts.Backend.EnterWrite();
        if (!auth.State.IsEnabled && !wasOn)
        {
            return;
        }

        if (auth.State.FindUser(AuthUser.Root) is { IsRoot: true })
        {
            notes.Unverified.AddRange(auth.State.IsEnabled ? [] : ["Authentication is on, because the log shows it."]);
            auth.Enable();
            return;
        }

        if (!options.MayDisableAuth)
        {
            throw new OfflineException(
                "authentication was on, and the user root is lost, so nobody could log in. Name a backup that has the "
                + "users with --backup. Or add --disable-auth: then every client has full access, until you have "
                + "added the users and turned it on again");
        }

        auth.Disable();
        notes.Losses.Add("The user root is lost, and AUTHENTICATION IS OFF. Add the users, and turn it on again.");
    }
}

using Netcd.Base;
using Netcd.Offline.Salvaging.Remains;
using Netcd.State.Machine.Apply;
using Netcd.Store.Auth;
using Netcd.Store.Schema;

namespace Netcd.Offline.Salvaging.Guessing;

/// <summary>Ensures that a snapshot which is not exact has authentication on if the member had.</summary>
internal sealed class AuthGuard(MemberRemains remains, StateCopy copy, MemberParts parts, SalvageNotes notes)
{
    /// <param name="work">Reads the log.</param>
    /// <param name="hasLostEntries">Whether entries after the state are lost.</param>
    /// <param name="mayDisable">Whether the operator allows turning it off.</param>
    /// <exception cref="OfflineException">It was on, and the user root is lost.</exception>
    internal void Run(SalvageWork work, bool hasLostEntries, bool mayDisable)
    {
        var (auth, isOn) = (parts.Auth, parts.Auth.State.IsEnabled);
        var wasOn = isOn || WasOn(work, hasLostEntries);
        using var section = parts.Backend.EnterWrite();
        if (!wasOn)
        {
            if (hasLostEntries || copy.State.Buckets.Damaged.Contains(BucketId.Auth))
            {
                notes.Unverified.Add(
                    "AUTHENTICATION IS OFF in the snapshot, and what is lost could have turned it on.");
            }
        }
        else if (auth.State.FindUser(AuthUser.Root) is { IsRoot: true })
        {
            if (!isOn)
            {
                notes.Unverified.Add("Authentication is turned on, because the log has signs of it.");
            }

            auth.Enable();
        }
        else if (mayDisable)
        {
            auth.Disable();
            notes.Losses.Add("The user root is lost, and AUTHENTICATION IS OFF. Add the users, and turn it on again.");
        }
        else
        {
            throw new OfflineException(
                "authentication seems to have been on, and the user root is lost, so nobody could log in. Name a "
                + "backup that has the users with --backup. Or add --disable-auth: then every client has full access, "
                + "until you have added the users and turned it on again");
        }
    }

    private bool WasOn(SalvageWork work, bool hasLostEntries)
    {
        var buckets = copy.State.Buckets;
        var isSwitchLost = buckets.Damaged.Contains(BucketId.Auth);
        var signs = new AuthSigns(parts.Auth) { IsOn = copy.LacksUsers && buckets.HasAuthentication };

        // The entry that turned it off may be lost. So if the state is sound, only later entries count.
        var isSwitchSound = !isSwitchLost
            && (copy.State.Seal is not null || signs.IsOn || remains.Log.Holes(LogIndex.Zero, copy.State.Index)
                .Exists(static hole => hole.First.Value > 1));
        var after = isSwitchSound ? copy.State.Index : LogIndex.Zero;
        foreach (var entry in work.Read("looking for users in the log", remains.Log, after, remains.Last))
        {
            signs.Add(LoggedWrites.RequestOf(entry));
        }

        return signs.IsOn || (signs.IsRequested && (hasLostEntries || copy.LacksUsers))
            || (signs.IsLikely && isSwitchLost && copy.UserSource is null);
    }
}

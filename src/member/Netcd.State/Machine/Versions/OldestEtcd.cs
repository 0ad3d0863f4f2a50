using System.Globalization;

namespace Netcd.State.Machine.Versions;

/// <summary>
/// The oldest release of etcd among the members, if it is older than 3.6.14. Earlier releases differ in what they
/// check while an alarm is raised and in transactions, and in what an update does to a learner.
/// </summary>
/// <param name="Number">The release as a number, 3005030 for 3.5.30; 0 if there is no such member.</param>
public readonly record struct OldestEtcd(uint Number)
{
    private const uint First35 = 3_005_000;
    private const uint First36 = 3_006_000;

    // etcd's change logs: the releases that fixed costTxnReq in 3.6 and in 3.5, and the checks after an alarm.
    private const uint FirstNewer = 3_006_014;
    private const uint FirstThatCountsNestedPuts = 3_005_033;
    private const uint FirstThatKeepsPermissions = 3_005_036;

    public bool IsNone => Number == 0;

    public bool Is34 => !IsNone && Number < First35;

    /// <summary>Whether it is a release of 3.6. These make all checks, whichever alarms were raised before.</summary>
    public bool Is36 => Number >= First36;

    /// <summary>Whether the NOSPACE alarm stops puts in nested transactions.</summary>
    internal bool CountsNestedPuts => IsNone || (Number >= FirstThatCountsNestedPuts && !Is36);

    /// <summary>Whether permissions are checked while an alarm is raised.</summary>
    internal bool KeepsPermissions => IsNone || Number >= FirstThatKeepsPermissions;

    /// <summary>Whether an update decides if its member is listed as a learner. Later it only sets the URLs.</summary>
    public bool UpdatesRole => Lacks(First35, 3_005_031, 3_006_012);

    /// <summary>The permissions that it does not check in a transaction.</summary>
    internal UncheckedInTxn Unchecked =>
        (Lacks(3_004_044, 3_005_030, 3_006_011) ? UncheckedInTxn.PutOptions : UncheckedInTxn.None)
        | (Lacks(3_004_042, 3_005_028, 3_006_009) ? UncheckedInTxn.Nested : UncheckedInTxn.None);

    /// <summary>Reads a program's version, such as <c>3.5.30</c>. Null if it is not valid.</summary>
    public static OldestEtcd? Of(string version)
    {
        var end = version.AsSpan().IndexOfAny('-', '+');
        if (!Version.TryParse(end < 0 ? version : version[..end], out var parsed) || parsed.Build < 0)
        {
            return null;
        }

        var number = (uint)((((parsed.Major * 1000) + parsed.Minor) * 1000) + parsed.Build);
        return new OldestEtcd(number < FirstNewer ? number : 0);
    }

    public OldestEtcd OrOlder(OldestEtcd other) =>
        IsNone || (!other.IsNone && other.Number < Number) ? other : this;

    public override string ToString() => Number.ToString(CultureInfo.InvariantCulture);

    // Whether it is older than the release of its own line that got a fix.
    private bool Lacks(uint fixedIn34, uint fixedIn35, uint fixedIn36) =>
        !IsNone && Number < (Is34 ? fixedIn34 : Is36 ? fixedIn36 : fixedIn35);
}

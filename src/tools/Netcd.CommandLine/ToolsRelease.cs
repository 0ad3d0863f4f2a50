using Netcd.Base.GoSyntax;
using Netcd.CommandLine.Output;

namespace Netcd.CommandLine;

/// <summary>
/// The release of etcd whose output the tools reproduce, which <c>NETCD_TOOLS_VERSION</c> selects. Each property is one
/// difference between the releases. No release removes a command or a flag.
/// </summary>
public sealed class ToolsRelease
{
    public const string Variable = "NETCD_TOOLS_VERSION";

    private readonly int _minor;

    private ToolsRelease(int minor, ProgramVersion? version) => (_minor, Version) = (minor, version);

    /// <summary>The columns and texts of 3.5, and JSON with every field that the server sends.</summary>
    public static ToolsRelease Default { get; } = new(5, null);

    /// <summary>The version that the tools print; null if no release is selected.</summary>
    public ProgramVersion? Version { get; }

    /// <summary>Whether JSON includes the fields that servers and backups have since 3.6.</summary>
    public bool HasAllJsonFields => Version is null || _minor >= 6;

    /// <summary>Whether the statuses of members and backups, and the hashes, have the further columns of 3.6.</summary>
    public bool HasLongStatus => _minor >= 6;

    /// <summary>Whether the status of a backup counts live keys instead of all records.</summary>
    public bool CountsLiveKeys => _minor >= 6;

    /// <summary>Whether <c>--hex</c> applies to the ids in the format <c>fields</c>.</summary>
    public bool HasHexFields => _minor >= 6;

    /// <summary>Whether the format <c>fields</c> omits a header's revision if it is zero.</summary>
    public bool OmitsZeroRevision => _minor >= 6;

    /// <summary>Whether JSON has null instead of an empty list if no endpoint has answered.</summary>
    public bool HasNullForNoEndpoints => _minor >= 6;

    /// <summary>Whether messages have the wording of 3.6, which 3.7 keeps.</summary>
    public bool HasNewMessages => _minor >= 6;

    /// <summary>Whether <c>del</c> waits before it deletes a range without <c>--range</c>.</summary>
    public bool DelaysRangeDeletion => _minor >= 6;

    /// <summary>
    /// Whether <c>get</c> ignores negative revision filters, and refuses a minimum above the maximum.
    /// </summary>
    public bool ChecksRevisionFilters => _minor >= 6;

    /// <summary>Whether <c>etcdutl snapshot restore</c> needs <c>--data-dir</c>.</summary>
    public bool RequiresRestoreDirectory => _minor < 6;

    /// <summary>The name of the client URLs in <c>member list --hex</c> as JSON; null for the usual fields.</summary>
    public string? HexClientUrlsName => _minor switch
    {
        5 => "clientURLS",
        6 => "clientURLs",
        _ => null,
    };

    /// <summary>Whether <c>--hex</c> applies to the JSON of a change of members.</summary>
    public bool HasHexMemberChanges => Version is null || _minor >= 7;

    /// <summary>Whether the JSON of a watch response has <c>CancelReason</c>, and null for no events.</summary>
    public bool HasNewWatchJson => _minor >= 7;

    /// <summary>Whether a blank follows the last field of an alarm.</summary>
    public bool EndsAlarmWithBlank => _minor < 7;

    /// <summary>The default of <c>etcdutl --timeout</c>; null if each command has its own rule.</summary>
    public TimeSpan? LockTimeout => _minor >= 7 ? TimeSpan.FromSeconds(10) : null;

    /// <summary>Whether tables drop the blanks around the text of a cell.</summary>
    public bool TrimsCells => _minor >= 7;

    public TableStyle Tables => _minor == 6 ? TableStyle.Ascii : TableStyle.Box;

    /// <summary>Whether help pages list the commands and flags that release 3.<paramref name="minor"/> added.</summary>
    public bool ShowsAdditionsOf(int minor) => _minor >= minor;

    /// <summary>Reads the variable. <c>3.7</c>, <c>v3.7</c> and <c>3.7.1</c> all select release 3.7.</summary>
    /// <exception cref="ExitException">The variable names no supported release.</exception>
    public static ToolsRelease Of(ProgramConsole console) =>
        console.Environment.GetValueOrDefault(Variable) is { Length: > 0 } text ? Parse(text) : Default;

    private static ToolsRelease Parse(string text)
    {
        var parts = text[(text[0] == 'v' ? 1 : 0)..].Split('.');
        var isValid = parts is ["3", _] || (parts is ["3", _, { Length: > 0 } patch] && patch.All(char.IsAsciiDigit));
        return (isValid ? parts[1] : "") switch
        {
            "5" => new ToolsRelease(5, new ProgramVersion("3.5.30", "3.5")),
            "6" => new ToolsRelease(6, new ProgramVersion("3.6.14", "3.6")),
            "7" => new ToolsRelease(7, new ProgramVersion("3.7.1", "3.7")),
            _ => throw new ExitException(
                ExitCodes.BadFeature, $"unsupported {Variable} {GoText.Quote(text)}: expected 3.5, 3.6 or 3.7"),
        };
    }
}

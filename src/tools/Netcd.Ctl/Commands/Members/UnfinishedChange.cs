using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Doctor.Observed;

namespace Netcd.Ctl.Commands.Members;

/// <summary>
/// A file that remembers members which the cluster no longer lists, so that an interrupted command can add them again.
/// It is in <c>$XDG_STATE_HOME/netcd</c>; see docs/formats/recovery.md.
/// </summary>
internal sealed class UnfinishedChange(ProgramConsole console, string name)
{
    private const int Format = 1;

    private readonly string? _path = FolderOf(console) is { } folder ? $"{folder}/{name}.json" : null;

    /// <summary>Returns the names of the files that begin with a prefix.</summary>
    public static IEnumerable<string> List(ProgramConsole console, string prefix) =>
        FolderOf(console) is var folder && Directory.Exists(folder)
            ? Directory.GetFiles(folder, $"{prefix}*.json", new EnumerationOptions())
                .Select(static path => Path.GetFileNameWithoutExtension(path))
            : [];

    /// <summary>Returns the members and a note, if the file exists.</summary>
    public (IReadOnlyList<ListedMember> Members, string Note)? Read()
    {
        try
        {
            var root = File.Exists(_path) ? JsonNode.Parse(File.ReadAllBytes(_path)) : null;
            return root is null ? null
                : (int?)root["format"] == Format && root["members"] is JsonArray members
                    ? ([.. members.Select(ReadMember)], (string?)root["note"] ?? "")
                    : throw new FormatException($"it does not have format {Format}");
        }
        catch (Exception problem) when (IsFileError(problem)
            || problem is System.Text.Json.JsonException or InvalidOperationException or FormatException)
        {
            throw new ExitException(ExitCodes.Io, $"cannot read {_path}: {problem.Message}. Delete it to start over");
        }
    }

    /// <summary>If that fails, the command goes on, and the operator must note the members.</summary>
    public void Write(IReadOnlyList<ListedMember> members, string note = "")
    {
        var root = new JsonObject
        {
            ["format"] = Format,
            ["note"] = note,
            ["members"] = new JsonArray([.. members.Select(WriteMember)]),
        };
        try
        {
            var path = _path ?? throw new IOException("HOME is not set");
            Directory.CreateDirectory(Path.GetDirectoryName(path) ?? "/");
            using (var file = File.Create(path + ".tmp"))
            {
                file.Write(System.Text.Encoding.UTF8.GetBytes(root.ToJsonString() + "\n"));
                file.Flush(flushToDisk: true);
            }

            File.Move(path + ".tmp", path, overwrite: true);
        }
        catch (Exception problem) when (IsFileError(problem))
        {
            console.WriteErrorLine(
                $"Warning: cannot save the plan: {problem.Message.TrimEnd('.')}. If this command is interrupted, add "
                + "the missing members with etcdctl member add NAME --peer-urls=URLS --learner --promote");
        }
    }

    public void Delete()
    {
        try
        {
            if (File.Exists(_path))
            {
                File.Delete(_path);
            }
        }
        catch (Exception problem) when (IsFileError(problem))
        {
            console.WriteErrorLine($"Warning: {FileErrors.Text("remove", _path ?? "", problem)}");
        }
    }

    private static string? FolderOf(ProgramConsole console) =>
        OperatingSystem.IsWindows() ? Path.Combine(
            Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData), "netcd")
        : console.Environment.GetValueOrDefault("XDG_STATE_HOME") is ['/', ..] state ? $"{state}/netcd"
        : console.Environment.GetValueOrDefault("HOME") is ['/', ..] home ? $"{home}/.local/state/netcd"
        : null;

    private static bool IsFileError(Exception problem) => problem is IOException or UnauthorizedAccessException;

    private static JsonObject WriteMember(ListedMember member) => new()
    {
        ["id"] = member.Id,
        ["name"] = member.Name,
        ["peer-urls"] = string.Join(',', member.PeerUrls),
        ["client-urls"] = string.Join(',', member.ClientUrls),
        ["learner"] = member.IsLearner,
    };

    private static ListedMember ReadMember(JsonNode? member)
    {
        string Text(string field) => (string?)member?[field] ?? throw new FormatException($"a member lacks {field}");
        string[] Urls(string field) => Text(field).Split(',', StringSplitOptions.RemoveEmptyEntries);
        return new ListedMember(
            Text("id"), Text("name"), Urls("peer-urls"), Urls("client-urls"), (bool?)member?["learner"] == true);
    }
}

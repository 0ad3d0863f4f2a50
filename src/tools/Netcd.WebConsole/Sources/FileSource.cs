using System.Text.Json.Nodes;
using Netcd.Disk;
using Netcd.Inspect.Access;
using Netcd.Inspect.Reading;
using Netcd.Offline.Continuous;
using Netcd.Offline.Reading;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Sources;

/// <summary>A snapshot, a stopped member or a continuous backup.</summary>
/// <param name="store">The reader, which this object disposes.</param>
/// <param name="flags">The flags that selected it.</param>
/// <param name="objects">How to decode objects.</param>
public sealed class FileSource(IStoreReader store, IReadOnlyList<string> flags, ObjectSettings objects)
    : ConsoleSource(objects)
{
    internal override string Name => store.Name;

    internal IStoreReader Store => store;

    internal IReadOnlyList<string> Flags => flags;

    /// <summary>Whether the flags select a moment of a continuous backup.</summary>
    internal bool HasMoment => flags.Any(static flag => flag.StartsWith("--to-", StringComparison.Ordinal));

    /// <summary>The member's <c>--wal-dir</c>; empty if it has none.</summary>
    public string WalDirectory { get; init; } = "";

    /// <summary>
    /// Whether it is a stopped member, which cannot start while the console holds its database's lock.
    /// </summary>
    public bool IsMember => store is FileReader && Directory.Exists(SystemPath.Of(Name));

    internal override IEnumerable<ApiRoute> Routes() =>
    [
        .. base.Routes(),
        new("recent", LiveAnswers.RecentAsync),
        new("doctor", question => DoctorAnswers.OfMemberAsync(question, this)),
        new("restore-plan", question => question.SendAsync(
            [], RestoreAnswers.Line(question, this).Text() is { } text ? $"etcdctl {text}" : null)),
        new("revert-plan", question => question.SendAsync(
            [], RevertAnswers.Line(question, this, question.Revision).Text() is { } text ? $"etcdctl {text}" : null)),
    ];

    internal override async Task<IAccessReader> AccessAsync(Question question)
    {
        await question.BorrowAsync(isScan: true);
        return (store is BackupReader backup ? await backup.OpenAsync(0, question.Cancellation) : (FileReader)store)
            .Access;
    }

    internal override JsonObject Describe() => new()
    {
        ["kind"] = store is BackupReader ? "backup" : IsMember ? "member" : "file",
        ["name"] = Name,
        ["canWrite"] = false,
    };

    internal override ValueTask<IStoreReader> BorrowAsync(Question question) => new(store);

    internal override string? Command(ShellLine line) => line.Flags(flags).Text() is { } text
        ? $"etcdutl {text}"
        : null;

    private protected override ValueTask CloseAsync() => store.DisposeAsync();
}

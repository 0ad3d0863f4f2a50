using System.Text;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Tests.Keys;

public sealed class KeyAuthorsTests
{
    private const string Head = """{"time":"2030-01-01T00:00:00.1234567Z","user":"ada","method":"Txn","revision":7,"change":"delete",""";

    [Theory]
    [InlineData(""" "key":"/b" """,                                 true)]
    [InlineData(""" "key":"\/\u0062" """,                           true)]
    [InlineData(""" "keyBase64":"L2I=" """,                         true)]
    [InlineData(""" "key":"/","keyBytes":2 """,                     true)]
    [InlineData(""" "key":"/a","rangeEnd":"/c" """,                 true)]
    [InlineData(""" "key":"/a","rangeEnd":"\u0000" """,             true)]
    [InlineData(""" "key":"/","rangeEnd":"/","rangeEndBytes":9 """, true)]
    [InlineData(""" "moreKeys":3 """,                               true)]
    [InlineData(""" "key":"/bb" """,                                false)]
    [InlineData(""" "key":"/","keyBytes":3 """,                     false)]
    [InlineData(""" "key":"/a","rangeEnd":"/b" """,                 false)]
    [InlineData(""" "key":"/c","rangeEnd":"\u0000" """,             false)]
    [InlineData(""" "key":["/b"] """,                               false)]
    [InlineData(""" "key":"/b\ud800" """,                           false)]
    [InlineData(""" "keyBase64":"/b" """,                           false)]
    public async Task A_line_counts_if_it_covers_the_key(string fields, bool counts) =>
        Assert.Equal(counts ? "ada" : null, Find(await ReadAsync($"{Head}{fields}}}\n"), 7, isDeletion: true));

    [Theory]
    [InlineData("",                                 "")]
    [InlineData("\uFEFF",                           "\r\n")]
    [InlineData("2030-01-01T00:00:00Z stdout F ",   "\n")]
    [InlineData("{\"level\":\"info\"}\n\n{\"method\":\"Put\",\"key\":\"/b\n", "\n{\"ti")]
    public async Task Other_text_around_a_line_is_skipped(string before, string after)
    {
        var authors = await ReadAsync($"{before}{Head}\"key\":\"/b\"}}{after}");
        Assert.Equal(("ada", null, null), (Find(authors, 7, true), Find(authors, 7, false), Find(authors, 8, true)));
    }

    [Fact]
    public async Task Two_lines_of_a_revision_name_nobody_also_behind_a_line_of_any_length()
    {
        var line = $"{Head}\"key\":\"/b\"}}\n";
        var later = line.Replace("2030", "2031", StringComparison.Ordinal).Replace("ada", "bob", StringComparison.Ordinal);
        var authors = await ReadAsync(line + new string('x', 3 << 20) + "\n" + later + line + "{\"time\":\"2030-01-01T00:00:00Z\",\"dropped\":4}\n");
        Assert.Equal((null, 4L), (Find(authors, 7, true), authors.DroppedLines));

        // A continuous backup knows on which side of a restore the change was.
        var recorded = new KeyChange(7, IsDeletion: true, null!) { Time = new DateTimeOffset(2030, 1, 1, 0, 0, 1, TimeSpan.Zero) };
        Assert.Equal("ada", authors.Of(recorded)?.User);
    }

    // A word is a minute: USER:REVISION deletes the key, :REVISION another one, and <REVISION is a restore. A bar begins a file.
    [Theory]
    [InlineData("ada:7",                    "ada", "ada")]
    [InlineData("ada:7 :8 <7 :8",           "ada", "ada")]
    [InlineData("ada:7 <5 bob:7",           null,  null)]
    [InlineData("ada:7 | bob:7",            null,  null)]
    [InlineData("ada:7 <5",                 null,  null)]
    [InlineData("ada:7 | <5",               null,  null)]
    [InlineData("ada:7 :4",                 null,  null)]
    [InlineData("ada:7 :9 :8",              "ada", "ada")]
    [InlineData("ada:7 | :4",               "ada", "ada")]
    [InlineData("<5 bob:7",                 "bob", null)]
    [InlineData(":8 <5 bob:7",              "bob", null)]
    [InlineData(":8 :4 bob:7",              "bob", null)]
    [InlineData(":5 <4 bob:7",              "bob", "bob")]
    [InlineData("<5 bob:7 <8",              null,  null)]
    [InlineData(":5 <4 bob:7 <4",           null,  null)]
    public async Task An_author_is_named_only_if_the_line_is_on_the_side_of_a_restore_where_the_store_is(string story, string? running, string? file)
    {
        Assert.Equal((running, file), (Find(await TellAsync(story, true), 7, true), Find(await TellAsync(story, false), 7, true)));
    }

    [Theory]
    [InlineData(0.1,  0.1, "ada")]
    [InlineData(2.1,  2.1, "bob")]
    [InlineData(0,    2.1, null)]
    [InlineData(50,   50,  null)]
    public async Task The_times_of_a_continuous_backup_decide_unless_a_restore_lies_between(double notBefore, double minute, string? author)
    {
        var change = new KeyChange(7, IsDeletion: true, null!) { NotBefore = TimeOf(notBefore), Time = TimeOf(minute) };
        Assert.Equal(author, (await TellAsync("ada:7 <5 bob:7", false)).Of(change)?.User);
    }

    [Fact]
    public async Task Lines_of_compacted_revisions_are_not_kept() =>
        Assert.Null(Find(await ReadAsync($"{Head.Replace(":7", ":6", StringComparison.Ordinal)}\"key\":\"/b\"}}"), 6, isDeletion: true));

    private static DateTimeOffset TimeOf(double minute) => new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero).AddMinutes(minute);

    private static async Task<KeyAuthors> TellAsync(string story, bool isRunning)
    {
        var authors = new KeyAuthors("/b"u8.ToArray(), _ => true) { IsOfRunningCluster = isRunning };
        var lines = story.Split(' ').Select((word, minute) => (word, word.Split(':')) switch
        {
            ("|", _) => "|",
            (['<', .. var revision], _) => $$"""{"time":"{{TimeOf(minute).UtcDateTime:O}}","method":"Restore","restoredRevision":{{revision}}}""",
            (_, var parts) =>
                $$"""{"time":"{{TimeOf(minute).UtcDateTime:O}}","user":"{{parts[0]}}","method":"DeleteRange","change":"delete","key":"/{{(parts[0] == "" ? "c" : "b")}}","revision":{{parts[1]}}}""",
        });
        foreach (var file in string.Join('\n', lines).Split('|'))
        {
            await authors.ReadAsync(new MemoryStream(Encoding.UTF8.GetBytes(file)), CancellationToken.None);
        }

        return authors;
    }

    private static string? Find(KeyAuthors authors, long revision, bool isDeletion) => authors.Of(new KeyChange(revision, isDeletion, null!))?.User;

    private static async Task<KeyAuthors> ReadAsync(string log)
    {
        var authors = new KeyAuthors("/b"u8.ToArray(), revision => revision != 6);
        Assert.True(await authors.ReadAsync(new MemoryStream(Encoding.UTF8.GetBytes(log)), CancellationToken.None));
        return authors;
    }
}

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
    public async Task The_latest_line_of_a_revision_wins_also_behind_a_line_of_any_length()
    {
        var line = $"{Head}\"key\":\"/b\"}}\n";
        var later = line.Replace("2030", "2031", StringComparison.Ordinal).Replace("ada", "bob", StringComparison.Ordinal);
        var authors = await ReadAsync(line + new string('x', 3 << 20) + "\n" + later + line + "{\"time\":\"2030-01-01T00:00:00Z\",\"dropped\":4}\n");
        Assert.Equal(("bob", 4L), (Find(authors, 7, true), authors.DroppedLines));

        // A continuous backup knows on which side of a restore the change was.
        var recorded = new KeyChange(7, IsDeletion: true, null!) { Time = new DateTimeOffset(2030, 1, 1, 0, 0, 1, TimeSpan.Zero) };
        Assert.Equal("ada", authors.Of(recorded)?.User);
    }

    [Fact]
    public async Task Lines_of_compacted_revisions_are_not_kept() =>
        Assert.Null(Find(await ReadAsync($"{Head.Replace(":7", ":6", StringComparison.Ordinal)}\"key\":\"/b\"}}"), 6, isDeletion: true));

    private static string? Find(KeyAuthors authors, long revision, bool isDeletion) => authors.Of(new KeyChange(revision, isDeletion, null!))?.User;

    private static async Task<KeyAuthors> ReadAsync(string log)
    {
        var authors = new KeyAuthors("/b"u8.ToArray(), revision => revision != 6);
        Assert.True(await authors.ReadAsync(new MemoryStream(Encoding.UTF8.GetBytes(log)), CancellationToken.None));
        return authors;
    }
}

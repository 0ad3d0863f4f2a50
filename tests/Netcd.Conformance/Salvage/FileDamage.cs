using System.Text;

namespace Netcd.Conformance.Salvage;

/// <summary>Seeded damage to the files of a stopped member.</summary>
internal sealed class FileDamage(Victim victim, string data, Random random)
{
    public static readonly string[] OfDatabase =
        ["zeroed pages", "swapped pages", "flipped bits", "truncated", "outdated", "missing", "lost writes", "zeroed start"];

    public static readonly string[] OfLog = ["log: flipped bit", "log: zeroed block", "log: swapped blocks", "log: truncated"];

    private const int PageBytes = 4096;

    public string Database => data + "/member/snap/db";

    public string LastSegment => Directory.GetFiles(data + "/member/wal", "*.wal").Max(StringComparer.Ordinal)!;

    /// <summary>Changes a file of which only the start has data.</summary>
    public static void Edit(string path, Action<byte[]> edit)
    {
        var bytes = ReadUsed(path);
        edit(bytes);
        using var file = File.OpenWrite(path);
        file.Write(bytes);
    }

    /// <summary>Zeroes every page that has a text, including free ones.</summary>
    public static void ZeroPagesWith(string path, string text) =>
        EditEach(path, text, static (bytes, at) => bytes.AsSpan(at / PageBytes * PageBytes, PageBytes).Clear());

    /// <summary>Flips a bit in a text wherever it stands.</summary>
    public static void Flip(string path, string text) => EditEach(path, text, (bytes, at) => bytes[at + text.Length - 1] ^= 8);

    /// <summary>Zeroes the page that the newer meta page names as the root.</summary>
    public static void ZeroRoot(string path) => Edit(path, static bytes =>
    {
        var meta = BitConverter.ToInt64(bytes, 64) > BitConverter.ToInt64(bytes, PageBytes + 64) ? 0 : PageBytes;
        bytes.AsSpan(BitConverter.ToInt32(bytes, meta + 32) * PageBytes, PageBytes).Clear();
    });

    public static void ZeroMetaPages(string path) => Edit(path, static bytes => bytes.AsSpan(0, 2 * PageBytes).Clear());

    /// <summary>Returns the leaves of a database that have records, with the numbers that they need at the end of another file.</summary>
    public static byte[] LeavesOf(byte[] database, string other) =>
    [
        .. database.Chunk(PageBytes).Where(static page => page[8] == 2 && page.AsSpan().IndexOf("value of "u8) >= 0)
            .SelectMany((page, index) => BitConverter.GetBytes((new FileInfo(other).Length / PageBytes) + index).Concat(page[8..])),
    ];

    public void Apply(string kind)
    {
        var path = kind.StartsWith("log: ", StringComparison.Ordinal) ? LastSegment : Database;
        switch (kind)
        {
            case "missing":
                File.Delete(path);
                break;
            case "outdated":
                File.Copy(victim.EarlierDatabase, path, overwrite: true);
                break;
            case "truncated" or "log: truncated":
                var length = random.Next(ReadUsed(path).Length);
                using (var file = File.OpenWrite(path))
                {
                    file.SetLength(length);
                }

                break;
            default:
                Edit(path, bytes => Enumerable.Range(0, path == Database ? random.Next(1, 5) : 1).ToList().ForEach(_ => Change(kind, bytes)));
                break;
        }
    }

    private static void EditEach(string path, string text, Action<byte[], int> edit) => Edit(path, bytes =>
    {
        var wanted = Encoding.UTF8.GetBytes(text);
        Assert.True(bytes.AsSpan().IndexOf(wanted) >= 0, $"{path} lacks {text}");
        while (bytes.AsSpan().IndexOf(wanted) is >= 0 and var at)
        {
            edit(bytes, at);
        }
    });

    private static byte[] ReadUsed(string path)
    {
        var bytes = File.ReadAllBytes(path);
        return bytes[..Math.Min(bytes.Length, ((bytes.AsSpan().LastIndexOfAnyExcept((byte)0) / PageBytes) + 1) * PageBytes)];
    }

    private void Change(string kind, byte[] bytes)
    {
        var page = Pick(bytes);
        switch (kind)
        {
            case "zeroed pages" or "log: zeroed block":
                page.Clear();
                break;
            case "zeroed start":
                bytes.AsSpan(0, PageBytes * random.Next(1, 12)).Clear();
                break;
            case "swapped pages" or "log: swapped blocks":
                var (other, copy) = (random.Next(bytes.Length / PageBytes) * PageBytes, page.ToArray());
                bytes.AsSpan(other, PageBytes).CopyTo(page);
                copy.CopyTo(bytes, other);
                break;
            case "lost writes":
                var earlier = ReadUsed(victim.EarlierDatabase);
                var at = random.Next(Math.Min(earlier.Length, bytes.Length) / PageBytes) * PageBytes;
                earlier.AsSpan(at, PageBytes).CopyTo(bytes.AsSpan(at));
                break;
            default:
                // Headers are a small part of a file, and most of what can go wrong.
                page[random.Next(2) == 0 ? random.Next(96) : random.Next(page.LastIndexOfAnyExcept((byte)0) + 1)] ^= (byte)(1 << random.Next(8));
                break;
        }
    }

    // Every third time a page that others depend on: a meta page, a branch, a root, or the end of the log.
    private Span<byte> Pick(byte[] bytes)
    {
        var pages = Enumerable.Range(0, bytes.Length / PageBytes).Select(static page => page * PageBytes).ToList();
        var central = pages.FindAll(at => at < 2 * PageBytes || at >= bytes.Length - (2 * PageBytes) || (bytes[at + 8] == 1 && bytes[at + 9] == 0)
            || bytes.AsSpan(at, PageBytes).IndexOf("consistent_index"u8) >= 0);
        var from = random.Next(3) == 0 ? central : pages;
        return bytes.AsSpan(from[random.Next(from.Count)], PageBytes);
    }
}

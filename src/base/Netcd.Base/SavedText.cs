using System.Text;

namespace Netcd.Base;

/// <summary>Decodes text files as editors save them: in UTF-16, or with a byte-order mark.</summary>
public static class SavedText
{
    /// <param name="file">The file's bytes.</param>
    /// <param name="usual">The encoding of a file that is not UTF-16.</param>
    public static string Decode(ReadOnlySpan<byte> file, Encoding usual)
    {
        ArgumentNullException.ThrowIfNull(usual);
        return file switch
        {
            [0xff, 0xfe, ..] => Encoding.Unicode.GetString(file[2..]),
            [0xfe, 0xff, ..] => Encoding.BigEndianUnicode.GetString(file[2..]),
            [0xef, 0xbb, 0xbf, ..] => usual.GetString(file[3..]),
            [not 0, 0, ..] => Encoding.Unicode.GetString(file),
            [0, not 0, ..] => Encoding.BigEndianUnicode.GetString(file),
            _ => usual.GetString(file),
        };
    }
}

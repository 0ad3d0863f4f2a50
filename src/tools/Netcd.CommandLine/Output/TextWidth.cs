namespace Netcd.CommandLine.Output;

/// <summary>How many columns a text takes on a terminal.</summary>
public static class TextWidth
{
    /// <summary>East Asian characters and emoji take two columns each, all others one.</summary>
    public static int Of(string text)
    {
        var columns = 0;
        foreach (var rune in text.EnumerateRunes())
        {
            columns += rune.Value switch
            {
                >= 0x1100 and <= 0x115f or >= 0x2e80 and <= 0xa4cf or >= 0xac00 and <= 0xd7a3
                    or >= 0xf900 and <= 0xfaff or >= 0xfe30 and <= 0xfe6f or >= 0xff00 and <= 0xff60
                    or >= 0xffe0 and <= 0xffe6 or >= 0x1f300 and <= 0x1faff or >= 0x20000 and <= 0x3fffd => 2,
                _ => 1,
            };
        }

        return columns;
    }
}

namespace Netcd.CommandLine.Output;

/// <summary>The two looks of tables, which come from two versions of Go's tablewriter.</summary>
public enum TableStyle
{
    /// <summary>Borders of box-drawing characters.</summary>
    Box,

    /// <summary>Borders of plus signs, hyphens and bars. Long cells are wrapped.</summary>
    Ascii,
}

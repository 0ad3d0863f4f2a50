using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;

namespace Netcd.Commands.Objects.Output;

/// <summary>Reads the output format from -o, or else from the tools' general flag -w.</summary>
internal static class ObjectFormats
{
    private const string Output = "output";
    private const string WriteOut = "write-out";

    /// <param name="flags">The command's flags.</param>
    /// <param name="formats">The command's formats for its help page, the default one first.</param>
    public static void AddTo(FlagSet flags, string formats) =>
        flags.String(Output, formats.Split(' ', ',')[0], $"output format: {formats}", 'o');

    public static ObjectFormat Read(Invocation invocation, params ReadOnlySpan<ObjectFormat> allowed)
    {
        var name = invocation.Text(Output);
        if (!invocation.Changed(Output)
            && invocation.Flags.Find(WriteOut) is { IsChanged: true, Text: not "simple" } general)
        {
            name = general.Text;
        }

        foreach (var format in allowed)
        {
            if (name == NameOf(format))
            {
                return format;
            }
        }

        var names = string.Join(", ", allowed.ToArray().Select(NameOf));
        throw new ExitException(
            ExitCodes.BadFeature, $"unsupported output format {GoText.Quote(name)}: use one of {names}");
    }

    private static string NameOf(ObjectFormat format) => format switch
    {
        ObjectFormat.Table => "table",
        ObjectFormat.Wide => "wide",
        ObjectFormat.Yaml => "yaml",
        ObjectFormat.Json => "json",
        _ => "name",
    };
}

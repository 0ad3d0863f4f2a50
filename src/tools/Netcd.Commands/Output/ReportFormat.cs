namespace Netcd.Commands.Output;

public enum ReportFormat
{
    /// <summary>Text for people.</summary>
    Text,

    /// <summary>One JSON object per line.</summary>
    Json,

    /// <summary>YAML documents.</summary>
    Yaml,
}

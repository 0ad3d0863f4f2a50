namespace Netcd.Commands.Objects.Output;

/// <summary>An output format of kubectl.</summary>
internal enum ObjectFormat
{
    Table,
    Wide,
    Yaml,
    Json,
    Name,
}

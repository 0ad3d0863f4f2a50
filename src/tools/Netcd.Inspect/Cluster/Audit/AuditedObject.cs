namespace Netcd.Inspect.Cluster.Audit;

/// <summary>A secret or config map. Its form says how it is stored: in plain text, or with which key.</summary>
public sealed record AuditedObject(
    string Namespace, string Name, string Type, string Form, IReadOnlyList<string> Entries)
{
    public const string PlainText = "plain text";
}

using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;

namespace Netcd.Inspect.Cluster.Columns;

/// <summary>Finds the columns of a resource.</summary>
public static class ColumnLayouts
{
    public static ColumnLayout Of(ApiResource resource) => resource.Columns is null
        ? WorkloadColumns.Find(resource.Kind)
            ?? NetworkColumns.Find(resource.Kind)
            ?? StorageColumns.Find(resource.Kind)
            ?? ClusterColumns.Find(resource.Kind)
            ?? AccessColumns.Find(resource.Kind)
            ?? DeviceColumns.Find(resource.Kind)
            ?? Plain
        : CustomColumns.Of(resource);

    // The API server shows these columns for a kind that has no columns of its own.
    private static ColumnLayout Plain => new(
        "NAME|CREATED AT",
        (content, _) => [content["metadata"]["name"].Text, content["metadata"]["creationTimestamp"].Text]);

    public static string Name(ObjectPart content) => content["metadata"]["name"].Text;

    public static string AgeOf(ObjectPart content, DateTimeOffset now) =>
        Age.Since(content["metadata"]["creationTimestamp"], now);
}

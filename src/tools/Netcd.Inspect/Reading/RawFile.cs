namespace Netcd.Inspect.Reading;

/// <summary>A file of an <see cref="IRawStore"/>.</summary>
/// <param name="Role">What the file is.</param>
/// <param name="Name">The name to show in errors.</param>
/// <param name="OpenAsync">Returns the contents, which the caller closes.</param>
public sealed record RawFile(RawFileRole Role, string Name, Func<Task<Stream>> OpenAsync);

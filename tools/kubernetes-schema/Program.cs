using Netcd.KubernetesSchema;

if (args is not [var folder, var output])
{
    await Console.Error.WriteLineAsync("usage: kubernetes-schema FOLDER OUTPUT");
    return 2;
}

// The folder has the sources of each release in a folder such as 1.24.
var table = new TableText();
foreach (var minor in Directory.EnumerateDirectories(folder, "1.*")
    .Select(path => int.Parse(Path.GetExtension(path)[1..]))
    .OrderDescending())
{
    var packages = Directory
        .EnumerateFiles(Path.Combine(folder, $"1.{minor}"), "generated.proto", SearchOption.AllDirectories)
        .Where(path => !path.Contains("/testapigroup/", StringComparison.Ordinal))
        .Select(SourcePackage.Read)
        .OrderBy(package => package.Name, StringComparer.Ordinal)
        .ToList();
    table.Add(new ReleaseKinds(minor, packages));
}

await File.WriteAllTextAsync(output, table.Write());
Console.WriteLine(table.Summary);
return 0;

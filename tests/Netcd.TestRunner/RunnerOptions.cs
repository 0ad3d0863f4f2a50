using System.Globalization;

namespace Netcd.TestRunner;

/// <summary>The arguments of <c>tools/run-tests</c>.</summary>
internal sealed record RunnerOptions(string[] Assemblies, string Filter, bool InEachProject, int Slowest, string Results)
{
    public static RunnerOptions Parse(string[] arguments)
    {
        var options = new RunnerOptions([], "", InEachProject: false, 0, Path.GetFullPath("artifacts/tests"));
        List<string> projects = [], without = [];
        var rest = new Queue<string>(arguments);
        while (rest.TryDequeue(out var argument))
        {
            var parts = argument.Split('=', 2);
            switch (parts[0])
            {
                case "--filter":
                    options = options with { Filter = Value() };
                    break;
                case "--in-each-project":
                    options = options with { InEachProject = true };
                    break;
                case "--slowest":
                    options = options with { Slowest = int.Parse(Value(), CultureInfo.InvariantCulture) };
                    break;
                case "--results":
                    options = options with { Results = Path.GetFullPath(Value()) };
                    break;
                case "--without":
                    without.Add(Value().TrimEnd('/'));
                    break;
                case ['-', ..]:
                    throw new FormatException($"there is no option {parts[0]}: see --help");
                default:
                    projects.Add(argument.TrimEnd('/'));
                    break;
            }

            string Value() => parts.Length == 2 ? parts[1]
                : rest.TryDequeue(out var next) ? next
                : throw new FormatException($"{argument} needs a value");
        }

        // The largest start first, so that none of them runs alone at the end.
        var assemblies = (projects.Count > 0 ? projects : AllProjects()).Except(without, StringComparer.Ordinal).Select(AssemblyOf);
        return options with { Assemblies = [.. assemblies.OrderByDescending(path => new FileInfo(path).Length)] };
    }

    private static IEnumerable<string> AllProjects() => Directory.GetDirectories("tests")
        .SelectMany(folder => Directory.GetDirectories(folder).Prepend(folder))
        .Where(folder => Path.GetExtension(folder) is ".Tests" or ".Conformance" or ".Tidy")
        .Where(folder => Directory.GetFiles(folder, "*.csproj").Length > 0);

    private static string AssemblyOf(string project)
    {
        var path = $"{project}/bin/Release/net11.0/{Path.GetFileName(project)}.dll";
        return File.Exists(path)
            ? Path.GetFullPath(path)
            : throw new FileNotFoundException($"{path} is missing: run dotnet build {project} -c Release");
    }
}

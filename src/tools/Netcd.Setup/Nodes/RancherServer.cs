namespace Netcd.Setup.Nodes;

/// <summary>What the settings of a server of k3s or RKE2 say about its member.</summary>
/// <param name="Folder">Its data directory.</param>
/// <param name="Doubt">Why that may not be the one that it uses; empty if it is.</param>
/// <param name="Joins">Whether they name another server. Otherwise a member without data founds a cluster.</param>
internal sealed record RancherServer(string Folder, string Doubt, bool Joins)
{
    /// <param name="files">The machine's files.</param>
    /// <param name="name">k3s or rke2.</param>
    /// <exception cref="NodeException">The settings cannot be read, and the usual folder has no server.</exception>
    public static RancherServer Read(NodeFiles files, string name)
    {
        // Only root may read these files, also on a machine that runs no server. Then the usual folder must do.
        var (own, folder) = ($"/etc/rancher/{name}/config.yaml", $"/var/lib/rancher/{name}");
        List<YamlPart> settings;
        try
        {
            settings = files.List($"{own}.d").Prepend(own)
                .Select(path => YamlPart.Read(path, files.ReadText(path) ?? "")).ToList();
        }
        catch (NodeException problem) when (files.List($"{folder}/server").Count > 0)
        {
            return new RancherServer(folder, problem.Message, Joins: false);
        }

        folder = settings.Select(static one => one["data-dir"].Text.TrimEnd('/'))
            .LastOrDefault(static path => path.Length > 0, folder);
        try
        {
            // A flag or a variable of the unit comes before the files.
            var unit = ServiceUnit.Read(files, name == "k3s" ? name : $"{name}-server")?.Start;
            var words = unit?.Line.SelectMany(static word => word.Split('=', 2)).ToList() ?? [];
            IEnumerable<string> Given(string variable, params string[] flags) => words.Zip(words.Skip(1))
                .Where(one => flags.Contains(one.First)).Select(static one => one.Second)
                .Append(unit?.Variables.GetValueOrDefault($"{name.ToUpperInvariant()}_{variable}") ?? "")
                .Where(static value => value.Length > 0);
            var differs = Given("DATA_DIR", "--data-dir", "-d").Any(path => path.TrimEnd('/') != folder)
                || Given("CONFIG_FILE", "--config", "-c").Any(path => path != own);
            return new RancherServer(
                folder,
                differs ? "its unit names another data directory or configuration" : "",
                Given("URL", "--server", "-s").Any() || settings.Exists(static one => one["server"].Text.Length > 0));
        }
        catch (NodeException problem)
        {
            return new RancherServer(folder, problem.Message, Joins: false);
        }
    }
}

using Netcd.Setup.Folders;
using Netcd.Setup.Plans;
using Netcd.Tls.Files;

namespace Netcd.Setup.Inheriting;

/// <summary>Carries the operator's edits of <c>etcd.yaml</c> over to a new member.</summary>
internal sealed class SharedSettings(FolderDisk files, ClusterPlan plan, MemberHost member, Inheritance report)
{
    private const string Name = FolderNames.Configuration;
    private const string PeerUrls = "initial-advertise-peer-urls";

    private static readonly string[] OwnKeys = ["name", "initial-cluster", "initial-cluster-state", "start-marks-dir"];
    private static readonly string[] LocalHosts = ["//0.0.0.0:", "//[::]:", "//127.", "//[::1]:", "//localhost:"];

    /// <summary>Returns the files that the settings refer to, and then the configuration.</summary>
    /// <param name="models">The members that must agree on a setting.</param>
    /// <param name="others">Members whose further edits are only named.</param>
    public FolderFile[] ForNew(IEnumerable<MemberHost> models, IEnumerable<MemberHost> others)
    {
        var generated = ConfigurationText.Member(plan, member, joins: true);
        var (deciding, settings) = (Read(models), Generated(member));
        List<Source> all = [.. deciding, .. Read(others)];
        var (changed, referred) = (new List<string>(), new ReferredFiles(files, plan, member, report));
        foreach (var key in all.SelectMany(EditedKeys).Distinct())
        {
            if (Shared(key, deciding) is { } value && !AreEqual([value, settings.GetValueOrDefault(key)]))
            {
                settings[key] = value;
                changed.Add(key);
                report.Carried.Add($"{Name}: {key}: {Shown(key, value)}");
                referred.Add(key, value, [.. deciding.Select(static one => one.Member)]);
                ReportAllowList(key);
            }
            else
            {
                ReportOpen(key, all);
            }
        }

        var file = new LoadedFile(generated.Path, generated.Contents);
        return [.. referred.Copies, new(file.Path, SettingLines.InYaml(file, YamlSettings.Write(settings, changed)))];
    }

    /// <summary>Returns the configuration of a member that keeps its name and edits, on any host.</summary>
    public FolderFile ForSuccessor(MemberHost before, IEnumerable<MemberHost> others)
    {
        var lines = ConfigurationText.Moved(plan, member).ToList();
        if (Read([before]) is [var own])
        {
            // An earlier run may have moved it already.
            var (changed, generated) = (new List<string>(), Generated(member));
            var staysPut = before == member || own.Settings.GetValueOrDefault(PeerUrls) == generated[PeerUrls];
            own = staysPut ? own with { Member = member } : own;
            foreach (var key in EditedKeys(own).Where(own.Settings.ContainsKey).ToList())
            {
                ReportAllowList(key);
                if ((staysPut && !Founds(key) ? own.Settings[key] : Shared(key, [own])) is not { } value)
                {
                    report.Open.Add($"{Name}: {key} was {Shown(key, own.Settings[key])}, which may no longer fit");
                }
                else if (value != own.Settings[key] || generated.ContainsKey(key))
                {
                    own.Settings[key] = value;
                    changed.Add(key);
                    report.Carried.Add($"{Name}: {key}: {Shown(key, value)}");
                }
            }

            var rest = Read(others);
            foreach (var key in rest.SelectMany(EditedKeys).Distinct().Where(key =>
                Shared(key, rest) is { } shared && !AreEqual([shared, own.Settings.GetValueOrDefault(key)])))
            {
                ReportOpen(key, [own, .. rest]);
            }

            lines.AddRange(YamlSettings.Write(own.Settings, changed));
        }

        var path = $"{member.Name}/{Name}";
        return new FolderFile(path, SettingLines.InYaml(files.Read(path), lines));
    }

    private static bool AreEqual(IEnumerable<string?> values) =>
        values.Select(YamlSettings.Unquoted).Distinct().Take(2).Count() == 1;

    // With these, the member would found a cluster in place of joining one.
    private static bool Founds(string key) => key.StartsWith("force-new-cluster", StringComparison.Ordinal)
        || key.StartsWith("discovery", StringComparison.Ordinal);

    private static bool IsAllowList(string key) => key.Contains("allowed-", StringComparison.Ordinal);

    private static string Shown(string key, string? value) =>
        value is null ? "none" : key.Contains("password", StringComparison.Ordinal) ? "(hidden)" : value;

    private string? Shared(string key, List<Source> sources)
    {
        var values = sources.ConvertAll(one => one.Settings.GetValueOrDefault(key));
        if (Founds(key) || values is not [{ } first, ..] || values.Contains(null))
        {
            return null;
        }

        var adapted = sources.ConvertAll(one => Adapt(key, one.Settings[key], one.Member));
        var value = AreEqual(adapted) ? adapted[0] : AreEqual(values) ? first : null;
        return sources.Count == 1 && value == first && IsExclusive(key, first) ? null : value;
    }

    // One member alone does not show whether another could use the same address or directory.
    private bool IsExclusive(string key, string value) => key.EndsWith("-urls", StringComparison.Ordinal)
        ? member.Host.IsLoopback
            || !value.Split(',').All(url => LocalHosts.Any(one => url.Contains(one, StringComparison.Ordinal)))
        : member.Host.IsLoopback && key is "data-dir" or "wal-dir";

    private string? Adapt(string key, string value, MemberHost from)
    {
        if (IsAllowList(key) || value.All(char.IsAsciiDigit))
        {
            return value;
        }

        // A listener needs an address. One on all addresses would collide with a second on its port.
        var needsAny = key.StartsWith("listen-", StringComparison.Ordinal)
            && member.Host is { Address: null, IsLoopback: false };
        var adapted = MemberWords.Adapt(value, plan, from, member, needsAny ? "0.0.0.0" : null);
        return adapted == value ? value
            : needsAny && value.Contains(',') ? null
            : value[0] is '"' or '[' or '{' ? adapted
            : $"\"{adapted}\"";
    }

    private void ReportOpen(string key, List<Source> sources) => report.Open.Add(
        $"{Name}: {key} is not carried over: " + string.Join(
            "; ", sources.Select(one => $"{one.Member.Name} has {Shown(key, one.Settings.GetValueOrDefault(key))}")));

    private void ReportAllowList(string key)
    {
        if (IsAllowList(key) && key.StartsWith("peer-", StringComparison.Ordinal))
        {
            report.Open.Add($"{Name}: {key} of every member must allow \"member {member.Name}\" at {member.Host}");
        }
    }

    private IEnumerable<string> EditedKeys(Source source)
    {
        var generated = Generated(source.Member);
        return source.Settings.Keys.Union(generated.Keys).Except(OwnKeys)
            .Where(key => !AreEqual([source.Settings.GetValueOrDefault(key), generated.GetValueOrDefault(key)]));
    }

    private OrderedDictionary<string, string> Generated(MemberHost one) =>
        YamlSettings.Read(ConfigurationText.Member(plan, one, joins: true).Contents) ?? [];

    private List<Source> Read(IEnumerable<MemberHost> members)
    {
        var sources = new List<Source>();
        foreach (var one in members)
        {
            if (files.Find($"{one.Name}/{Name}") is { } file && YamlSettings.Read(file.Contents) is { } settings)
            {
                sources.Add(new Source(one, settings));
            }
            else
            {
                report.Open.Add($"{one.Name}/{Name} is missing or is not valid YAML, so its settings are unknown");
            }
        }

        return sources;
    }

    private sealed record Source(MemberHost Member, OrderedDictionary<string, string> Settings);
}

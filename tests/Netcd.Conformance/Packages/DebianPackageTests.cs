using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Packages;

/// <summary>The Debian packages without a running systemd. <c>packaging/debian/check</c> tests them with one.</summary>
public sealed class DebianPackageTests(DebianPackages packages) : IClassFixture<DebianPackages>
{
    [Fact]
    public async Task Data_settings_and_unit_survive_the_change_to_netcd_and_back_and_both_purges()
    {
        var lines = await packages.RunOnCopyOfSystemAsync("""
            # Runs the member with the variables of its unit, and adds a key.
            serve() {
              env $({ cat /usr/lib/systemd/system/etcd.service /etc/systemd/system/etcd.service.d/* || true; } |
                sed -n 's/%H/one/; s/^Environment=//p') $(grep ^ETCD /etc/default/etcd) \
                setpriv --reuid=etcd --regid=etcd --clear-groups etcd >&2 &
              until curl -s http://localhost:2479/version | grep '"etcdcluster":"3' >&2; do kill -0 $!; sleep 0.1; done
              etcdctl --endpoints=localhost:2479 put "$1" value >&2
              echo $(etcdctl --endpoints=localhost:2479 get "" --prefix --keys-only) $(systemctl is-enabled etcd)
              kill $!
              wait $! || true
            }
            dpkg --install /run/debian/*.deb
            printf '%s\n' ETCD_{LISTEN,ADVERTISE}_CLIENT_URLS=http://localhost:2479 >> /etc/default/etcd
            printf '%s\n' ETCD_HEARTBEAT_INTERVAL=10 ETCD_ELECTION_TIMEOUT=100 >> /etc/default/etcd
            serve 1-etcd
            dpkg --install /run/netcd/*.deb
            dpkg --purge etcd-server
            serve 2-netcd
            dpkg --remove netcd-server netcd-client
            dpkg --force-confold --install /run/debian/*.deb
            dpkg --purge netcd-server
            serve 3-etcd
            dpkg-divert --list netcd-server
            """);
        Assert.Equal(["1-etcd enabled", "1-etcd 2-netcd enabled", "1-etcd 2-netcd 3-etcd enabled"], lines);
    }

    [Fact]
    public async Task New_installation_has_a_user_manuals_and_completion_and_purge_keeps_only_the_data()
    {
        var lines = await packages.RunOnCopyOfSystemAsync("""
            dpkg --install /run/netcd/*.deb
            dpkg-query --show netcd-server
            stat -c '%U %a' /var/lib/etcd /etc/default/etcd
            systemctl is-enabled etcd
            systemctl disable etcd >&2
            dpkg --install /run/netcd/netcd-server*.deb
            systemctl is-enabled etcd || true
            systemd-analyze verify --man=no etcd.service 2>&1 | sed -n /etcd/p

            for page in etcd:--listen-peer-urls etcd:--retry-delay etcdctl:--{ignore-lease,expect-cluster} etcdutl:--skip-hash-check; do
              zcat /usr/share/man/man1/${page%:*}.1.gz | groff -man -Tascii -P-cbou > /run/page
              grep -om1 -e ${page#*:} /run/page
            done

            for program in etcd etcdctl etcdutl; do
              source /usr/share/bash-completion/completions/$program
              complete -p $program >&2
            done
            COMP_WORDS=(etcd --data-d)
            _etcd etcd --data-d
            echo "${COMPREPLY[@]}"

            touch /var/lib/etcd/data
            dpkg --purge netcd-server netcd-client
            find /var/lib/etcd /etc/default /etc/systemd -name data -o -path '/etc/*etcd*'
            """);
        Assert.Equal(
            [
                "netcd-server\t1.2.3~rc.1", "etcd 700", "root 644", "enabled", "disabled",
                "--listen-peer-urls", "--retry-delay", "--ignore-lease", "--expect-cluster", "--skip-hash-check",
                "--data-dir", "/var/lib/etcd/data",
            ],
            lines);
    }

    [Theory]
    [InlineData("netcd-server", "etcd")]
    [InlineData("netcd-client", "etcdctl")]
    public async Task An_upgrade_is_refused_on_a_processor_below_x86_64_v2(string package, string program)
    {
        var lines = await packages.RunOnCopyOfSystemAsync($$"""
            dpkg --install /run/netcd/*.deb
            installed=$(stat -c %i /usr/bin/{{program}})
            echo 'flags : fpu sse sse2 pni cx16 lahf_lm' > /run/cpuinfo
            mount --bind /run/cpuinfo /proc/cpuinfo
            export DPKG_MAINTSCRIPT_ARCH=amd64
            /var/lib/dpkg/info/{{package}}.preinst upgrade 2>&1 | grep -o 'lacks [a-z]*' || true
            if [ "$(command dpkg --print-architecture)" = amd64 ]; then
              if dpkg --install /run/netcd/{{package}}*.deb; then exit 1; fi
            fi
            [ "$(stat -c %i /usr/bin/{{program}})" = "$installed" ]
            dpkg-query --show --showformat='${Status}\n' {{package}}
            """);
        Assert.Equal(["lacks popcnt", "install ok installed"], lines);
    }

    [Fact]
    public async Task Backup_is_off_by_default_runs_with_the_command_of_its_unit_and_survives_a_purge()
    {
        var lines = await packages.RunOnCopyOfSystemAsync("""
            dpkg --install /run/netcd/*.deb
            systemctl is-enabled netcd-backup || true
            stat -c '%U %a' /etc/default/netcd-backup
            systemd-analyze verify --man=no netcd-backup.service 2>&1 | sed -n /netcd-backup/p

            etcd --data-dir=/run/data --heartbeat-interval=10 --election-timeout=100 >&2 &
            etcdctl put color blue --dial-timeout=60s --command-timeout=60s >&2
            sed -i 's/^#BACKUP_ARGS/BACKUP_ARGS/' /etc/default/netcd-backup
            setting() { sed -n "s/^$1=//p" /usr/lib/systemd/system/netcd-backup.service; }
            install -d -o $(setting User) /var/lib/$(setting StateDirectory)
            env $(setting Environment) bash -c ". /etc/default/netcd-backup
              exec setpriv --reuid=$(setting User) --regid=$(setting User) --clear-groups $(setting ExecStart)" >&2 &
            until curl -sf http://127.0.0.1:2382/health; do kill -0 $!; sleep 0.1; done
            kill $!
            wait $!

            dpkg --purge netcd-client
            etcdutl get color --from=/var/lib/netcd-backup --print-value-only
            """);
        Assert.Equal(["disabled", "root 600", "ok", "blue"], lines);
    }

    [Fact]
    public async Task Second_build_with_another_umask_makes_the_same_bytes()
    {
        using var directory = new TemporaryDirectory();
        var result = await DebianPackages.BuildAsync(DebianPackages.Bin, directory.Path, umask: "077");
        var names = result.Success.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(2, names.Length);
        Assert.All(names, name => Assert.Equal(Digest(Path.Combine(packages.Folder, name)), Digest(directory.File(name))));
    }

    [Theory]
    [InlineData("etcd",     "is not a program for amd64 or arm64")]
    [InlineData("etcd.dll", "is not a native program")]
    public async Task Programs_that_are_not_native_are_refused(string file, string message)
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory.File(file), "text");
        var result = await DebianPackages.BuildAsync(directory.Path, directory.File("out"));
        Assert.Equal(2, result.ExitCode);
        Assert.Contains(message, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bill_of_materials_lists_the_libraries_in_each_program_with_version_and_licence()
    {
        var result = await ProcessRunner.RunAsync(
            Path.Combine(Fixtures.RepositoryRoot, "packaging/sbom/make"), [Path.GetDirectoryName(packages.Folder)!, "1.2.3"]);
        var bill = JsonNode.Parse(result.Success)!;
        Assert.Empty(result.Error);

        Assert.Contains(Library("OpenTelemetry"), ContentOf(Programs.Netcd));
        Assert.DoesNotContain(Library("OpenTelemetry"), ContentOf(Programs.NetcdCtl));
        Assert.Contains(Library("YamlDotNet"), ContentOf(Programs.NetcdCtl));
        Assert.Contains(ContentOf(Programs.NetcdUtl), url => url.Contains("NETCore.App.Runtime", StringComparison.Ordinal));
        Assert.All(
            bill["components"]!.AsArray().Where(component => component!["purl"] is not null),
            library => Assert.True(
                library!["licenses"]!.AsArray().Count == 1, $"add {library["name"]} to packaging/THIRD-PARTY.md"));

        List<string> ContentOf(string program)
        {
            var reference = $"{Path.GetFileName(program)}@sha256:{Digest(program)}";
            var entry = bill["dependencies"]!.AsArray().Single(entry => (string?)entry!["ref"] == reference)!;
            return [.. entry["dependsOn"]!.AsArray().GetValues<string>()];
        }
    }

    private static string Library(string name) =>
        $"pkg:nuget/{name}@" + XDocument.Load(Path.Combine(Fixtures.RepositoryRoot, "Directory.Packages.props"))
            .Descendants("PackageVersion").Single(package => package.Attribute("Include")!.Value == name)
            .Attribute("Version")!.Value;

    private static string Digest(string file) => Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file)));
}

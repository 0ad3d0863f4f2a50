using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Packages;

/// <summary>
/// <c>tools/version</c>, <c>./publish</c> and <c>./package</c> in a clone of a small repository. Its <c>dotnet</c>
/// writes the version as the program, and its kinds of packages copy that program.
/// </summary>
public sealed class ReleaseScriptTests
{
    private const string Clone = """
        unset "${!GIT_@}" "${!NETCD_@}"
        export GIT_CONFIG_GLOBAL=/dev/null NETCD_NATIVE=no PATH=$2:$PATH
        commit() { git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m change; }
        release() { touch CHANGELOG.md; printf '## %s (today)\n%s\n' "$1" "$(cat CHANGELOG.md)" > CHANGELOG.md; git add CHANGELOG.md; commit; }
        cat > "$2/dotnet" << 'END'
        #!/bin/bash
        for program in artifacts/bin/etcd{,ctl,utl}; do
          grep -oP 'NetcdVersion=\K\S+' <<< "$*" > $program
          chmod +x $program
        done
        END
        echo '#!/bin/sh' > "$2/npm"
        chmod +x "$2/dotnet" "$2/npm"
        git init -q "$2/origin"
        cd "$1"
        cp -r --parents package publish tools/version packaging/sbom packaging/THIRD-PARTY.md Directory.Packages.props console/package.json "$2/origin"
        cd "$2/origin"
        cp ../npm console/build
        for kind in debian nuget; do
          mkdir packaging/$kind
          printf '#!/bin/sh\ncp "$1/etcd" "$2/${1##*/}-$3" && echo "${1##*/}-$3"\n' > packaging/$kind/build
          chmod +x packaging/$kind/build
          echo sh install it > packaging/$kind/tools
        done
        git add .
        commit
        git tag v1.2.3
        git clone -q "file://$2/origin" ../clone
        cd ../clone

        """;

    [Theory]
    [InlineData("true",                                           @"1\.2\.3")]
    [InlineData("commit; commit",                                 @"1\.2\.4-dev\.2\+g\w{12}")]
    [InlineData("echo >> package",                                @"1\.2\.3\+g\w{12}\.modified")]
    [InlineData("commit; git tag v1.3.0-rc.1; commit",            @"1\.3\.0-rc\.1\.dev\.1\+g\w{12}")]
    [InlineData("commit; git tag v1.3.0-rc.1; git tag v1.3.0",    @"1\.3\.0")]
    [InlineData("git tag -d v1.2.3 >&2",                          @"0\.1\.1-dev\.1\+g\w{12}")]
    [InlineData("release 1.3.0",                                  @"1\.3\.0")]
    [InlineData("git tag -d v1.2.3 >&2; release 0.2.0",           @"0\.2\.0")]
    [InlineData("release 1.3.0; release Unreleased; commit",      @"1\.3\.1-dev\.2\+g\w{12}")]
    [InlineData("release 1.3.0; commit; git tag v1.3.0",          @"1\.3\.0")]
    [InlineData("release 1.3.0; commit; git tag v1.4.0; commit",  @"1\.4\.1-dev\.1\+g\w{12}")]
    [InlineData("release 1.3.0; sed -i s/today/now/ CHANGELOG.md; git add -u; commit", @"1\.3\.1-dev\.1\+g\w{12}")]
    [InlineData("release 1.3.0; commit; git clone -q --depth=1 file://$PWD ../part; cd ../part", @"0\.1\.1-dev\.1\+g\w{12}")]
    [InlineData("release 0.1.0",                                  @"1\.2\.4-dev\.1\+g\w{12}")]
    [InlineData("rm -rf .git",                                    @"0\.0\.0-unknown")]
    [InlineData("rm -rf .git; export NETCD_VERSION=2.0.0",        @"2\.0\.0")]
    public async Task Publish_passes_the_version_from_git_tags_to_the_build(string change, string version) =>
        Assert.Matches($"^{version}$", await RunAsync($"{change}; ./publish etcd >&2; cat artifacts/bin/etcd"));

    [Fact]
    public async Task Publish_without_Node_says_that_it_leaves_the_console_out() =>
        Assert.StartsWith(
            "publish: the console is left out of etcdctl and etcdutl\n",
            await RunAsync("echo exit 3 >> console/build; mkdir -p artifacts/console; ./publish 2>&1; test ! -e artifacts/console; test -x artifacts/bin/etcdctl"),
            StringComparison.Ordinal);

    [Fact]
    public async Task Package_makes_portable_kinds_once_and_the_others_for_each_folder_of_programs() =>
        Assert.Equal(
            "debian/bin-1.2.3: OK\ndebian/other-1.2.3: OK\nnetcd.cdx.json: OK\nnuget/bin-1.2.3: OK\n",
            await RunAsync("""
                ./publish >&2
                cd artifacts
                cp -r bin other
                ../package --bin=bin --bin=other >&2
                cd packages
                sha256sum --check SHA256SUMS
                """));

    [Fact]
    public async Task Package_without_git_gives_its_version_to_the_programs() =>
        Assert.Equal(
            "2.0.0\n",
            await RunAsync("rm -rf .git; ./package --version=2.0.0 nuget >&2; cat artifacts/packages/nuget/bin-2.0.0"));

    [Theory]
    [InlineData("./package rpm",                          "there is no packaging/rpm/build")]
    [InlineData("./package --bin=tools",                  "has no program etcd")]
    [InlineData("./package --version=1.2",                "'1.2' is not a version")]
    [InlineData("commit; git tag v1.2.3.4; ./package",    "the tag v1.2.3.4 is not like v1.2.3")]
    [InlineData("rm -rf .git; ./package",                 "set NETCD_VERSION")]
    [InlineData("echo true > publish; echo echo 10.0.12 > ../dotnet; ./package", "this SDK has 10.0.12")]
    [InlineData("echo 'echo no Node.js >&2; exit 3' >> console/build; ./package nuget", "no Node.js")]
    [InlineData("echo echo lost >> packaging/nuget/build; ./package nuget", "made no file lost")]
    public async Task Failed_package_command_says_why_and_keeps_the_earlier_packages(string command, string message)
    {
        var output = await RunAsync($"""
            mkdir -p artifacts/packages/nuget
            touch artifacts/packages/nuget/earlier
            ({command}) 2>&1 || find artifacts/packages* -type f -printf 'kept %P\n'
            """);
        Assert.Contains(message, output, StringComparison.Ordinal);
        Assert.EndsWith("\nkept nuget/earlier\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Package_names_all_missing_tools_before_it_publishes() =>
        Assert.Equal(
            """
            package: nothing was made. Install these tools, or name the kinds that you want:
              debian needs no-such-tool: buy one
              nuget needs no-other-tool: borrow one
              the packages need native programs: NETCD_NATIVE=no
            status 2

            """,
            await RunAsync("""
                echo no-such-tool buy one >> packaging/debian/tools
                echo no-other-tool borrow one >> packaging/nuget/tools
                ./package 2>&1 || echo status $?
                test ! -e artifacts
                """));

    private static async Task<string> RunAsync(string script)
    {
        using var directory = new TemporaryDirectory();
        var result = await ProcessRunner.RunAsync(
            "bash", ["-ec", Clone + script, "bash", Fixtures.RepositoryRoot, directory.Path]);
        return result.Success;
    }
}

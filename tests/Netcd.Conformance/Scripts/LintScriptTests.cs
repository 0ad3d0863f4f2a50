using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Scripts;

/// <summary>Tests which scripts <c>tools/checks/lint</c> gives to the real linters.</summary>
public sealed class LintScriptTests
{
    private const string Unquoted = "#!/bin/sh\nrm $1\n";
    private const string Untyped = "#!/usr/bin/env python3\ndef same(value):\n    return value\n";

    private const string Lint = """
        unset "${!GIT_@}"
        cd "$0"
        mkdir -p tools/checks tests
        cp "$1/tools/checks/lint" tools/checks
        cp "$1/ruff.toml" .
        touch tools/old
        printf 'tools/old\ntools/checks/lint\n' > tools/checks/lint-exempt
        git init -q
        cat > "$4"
        NETCD_PEERS=$2 python3 tools/checks/lint "$3"
        """;

    [LinterTheory]
    [InlineData("shellcheck", "tools/new",    Unquoted,      1, "SC2086")]
    [InlineData("shellcheck", "tools/old",    Unquoted,      0, "scripts: 0")]
    [InlineData("ruff",       "tests/new.py", "import os\n", 1, "F401")]
    [InlineData("mypy",       "tools/new",    Untyped,       1, "no-untyped-def")]
    [InlineData("mypy",       "tests/new.py", Untyped,       0, "scripts: 0")]
    public async Task Only_new_scripts_are_checked_and_tests_need_no_types(
        string linter, string file, string text, int exitCode, string message)
    {
        using var directory = new TemporaryDirectory();
        var result = await ProcessRunner.RunAsync(
            "bash", ["-ec", Lint, directory.Path, Fixtures.RepositoryRoot, Programs.Peers, linter, file], text);
        Assert.Contains(message, result.Output + result.Error, StringComparison.Ordinal);
        Assert.Equal(exitCode, result.ExitCode);
    }
}

using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Scripts;

/// <summary>
/// How <c>tools/run-tests</c> reports the results of two projects. A script replaces <c>dotnet test</c> and writes
/// prepared results: one file for each time that it is called.
/// </summary>
public sealed class RunTestsScriptTests : IDisposable
{
    private const string Passed = "Passed";
    private const string Failed = "Failed";

    private readonly TemporaryDirectory _repository = new();
    private int _runs;

    // The output of each test, or the reason if it was skipped.
    private string _output = "";
    private string _errorInfo = "";

    public RunTestsScriptTests()
    {
        Write(Assembly("One"), "");
        Write(Assembly("Two"), "");
        WriteDotnet("");
    }

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task A_failed_test_fails_the_run_although_it_would_pass_the_second_time()
    {
        Results("", ("One", Failed), ("Two", Passed));
        Results("", ("One", Passed));

        Assert.Equal(
            """
            == 1 failed:
               Case.Works
            1 passed, 1 failed
            """,
            await RunAsync(exitCode: 1));
    }

    [Fact]
    public async Task The_list_of_failed_tests_says_how_and_where_each_failed()
    {
        _output = "| log 1, m1:\n|   lost leader\nThe logs are in a folder\n| a table of the test |";
        _errorInfo = "<ErrorInfo><Message>expected 1\n0 passed, 9 failed</Message>"
            + "<StackTrace>at Library()\n  at Works() in Case.cs:line 7</StackTrace></ErrorInfo>";
        Results("", ("One", Failed), ("Two", Passed));

        Assert.Equal(
            """
            == 1 failed:
               Case.Works
                  expected 1
                  0 passed, 9 failed
                  at Works() in Case.cs:line 7
                  | log 1, m1:
                  |   lost leader
            1 passed, 1 failed
            """,
            await RunAsync(exitCode: 1));
    }

    [Theory]
    [InlineData("left out (a program is missing)", "1 left out (a program is missing)", 0)]
    [InlineData("too slow", "1 failed", 1)]
    public async Task A_skipped_test_fails_the_run_unless_it_is_left_out_for_a_missing_program(
        string reason, string title, int failed)
    {
        _output = reason;
        Results("", ("One", "NotExecuted"), ("Two", Passed));

        Assert.Equal(
            $"""
            == {title}:
               Case.Works
            1 passed, {failed} failed
            """,
            await RunAsync(exitCode: failed));
    }

    [Fact]
    public async Task A_crashed_test_host_fails_the_run_whatever_it_printed()
    {
        Results("Test host process crashed : [FAIL] out of memory", ("One", Passed), ("Two", Passed));

        Assert.Equal(
            """
            == 1 failed:
               Test host process crashed : [FAIL] out of memory
            2 passed, 1 failed
            """,
            await RunAsync(exitCode: 1));
    }

    [Fact]
    public async Task A_project_without_results_fails_the_run()
    {
        Results("", ("Two", Passed));

        Assert.Equal(
            """
            == 1 failed:
               no test ran in One.Tests.dll
            1 passed, 1 failed
            """,
            await RunAsync(exitCode: 1));
    }

    [Fact]
    public async Task An_error_status_without_a_failed_test_fails_the_run()
    {
        WriteDotnet("exit 3");
        Results("", ("One", Passed), ("Two", Passed));

        Assert.Equal(
            """
            == 1 failed:
               the test run ended with status 3 although no test failed
            2 passed, 1 failed
            """,
            await RunAsync(exitCode: 1));
    }

    [Fact]
    public async Task Remaining_processes_of_tests_are_killed_with_their_children()
    {
        WriteDotnet("sh -c 'sleep 600 & echo $! > \"$0\"; wait' \"$root/child\" > /dev/null 2>&1 &");
        Results("", ("One", Passed), ("Two", Passed));

        var end = await RunAsync(exitCode: 1);

        var child = (await File.ReadAllTextAsync(_repository.File("child"))).Trim();
        Assert.Contains($"   left running: {child} sleep 600\n2 passed, 2 failed", end, StringComparison.Ordinal);
        Assert.False(Directory.Exists($"/proc/{child}"));
    }

    [Fact]
    public async Task An_interrupted_run_leaves_no_process()
    {
        WriteDotnet("sleep 600 & echo $! > \"$root/child\"; kill -TERM $PPID; wait");
        Results("", ("One", Passed), ("Two", Passed));

        await RunAsync(exitCode: 143);

        var child = (await File.ReadAllTextAsync(_repository.File("child"))).Trim();
        Assert.False(Directory.Exists($"/proc/{child}"));
    }

    /// <summary>Runs the script; returns its output after the duration of the last run.</summary>
    private async Task<string> RunAsync(int exitCode)
    {
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["PATH"] = $"{_repository.File("bin")}:{Environment.GetEnvironmentVariable("PATH")}",
        };
        var runner = Path.Combine(Fixtures.RepositoryRoot, "tests/Netcd.TestRunner/bin/Release/net11.0/Netcd.TestRunner.dll");
        var result = await ProcessRunner.RunAsync(
            "env", [$"--chdir={_repository.Path}", Environment.ProcessPath!, runner, "src/One.Tests", "src/Two.Tests"],
            environment: environment);
        Assert.True(result.ExitCode == exitCode, $"{result.ExitCode}: {result.Output}{result.Error}");
        var lines = result.Output.TrimEnd('\n').Split('\n');
        var time = Array.FindLastIndex(lines, line => line.EndsWith(" s", StringComparison.Ordinal));
        return string.Join('\n', lines.Skip(time + 1));
    }

    private void WriteDotnet(string ending)
    {
        Write("dotnet.sh", $$"""
            #!/bin/sh
            root=$(dirname "$(dirname "$0")")
            for argument; do
              case $argument in *LogFileName=*) file=${argument#*LogFileName=} ;; esac
            done
            cp "$root/results/$(basename "$file")" "$file"
            {{ending}}
            """);
        ProgramFile.Install(_repository.File("dotnet.sh"), _repository.File("bin/dotnet"));
    }

    /// <summary>
    /// Prepares the next run: the outcome of the test <c>Case.Works</c> in each project, and an error output.
    /// </summary>
    private void Results(string error, params (string Project, string Outcome)[] tests)
    {
        var results = tests.Select(test =>
            $"""
            <UnitTestResult testId="{test.Project}" testName="Case.Works" outcome="{test.Outcome}">
              <Output><StdOut>{_output}</StdOut>{_errorInfo}</Output>
            </UnitTestResult>
            """);
        var definitions = tests.Select(test =>
            $"""
            <UnitTest id="{test.Project}"><TestMethod className="Case" name="Works" codeBase="{Assembly(test.Project)}" />
            </UnitTest>
            """);
        var errors = tests.Where(test => test.Outcome == Failed)
            .Select(_ => "[xUnit.net 00:00:00.54]     Case.Works [FAIL]")
            .Concat(error.Length > 0 ? [error] : [])
            .Select(text => $"""<RunInfo outcome="Error"><Text>{text}</Text></RunInfo>""");
        Write($"results/{++_runs}.trx", $"""
            <TestRun xmlns="http://microsoft.com/schemas/VisualStudio/TeamTest/2010">
              <Results>{string.Concat(results)}</Results>
              <TestDefinitions>{string.Concat(definitions)}</TestDefinitions>
              <ResultSummary><RunInfos>{string.Concat(errors)}</RunInfos></ResultSummary>
            </TestRun>
            """);
    }

    private string Assembly(string project) =>
        _repository.File($"src/{project}.Tests/bin/Release/net11.0/{project}.Tests.dll");

    private void Write(string name, string text)
    {
        var path = _repository.File(name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}

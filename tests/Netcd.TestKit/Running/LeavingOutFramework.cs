using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Netcd.TestKit;

/// <summary>
/// xunit, except that a test which ends with a <see cref="MissingNeedException"/> is skipped. With
/// <c>./test --strict</c>, it fails. Each test project that references this one gets it, from Directory.Build.targets.
/// </summary>
public sealed class LeavingOutFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    /// <summary>Returns the reason to skip a test that failed in this way, or null if the failure counts.</summary>
    public static string? ReasonToSkip(IFailureInformation failure, bool isStrict)
    {
        // Only the innermost exceptions count, because helpers wrap them to add logs.
        var causes = failure.ExceptionTypes.Zip(failure.Messages)
            .Where((_, index) => !failure.ExceptionParentIndices.Contains(index)).ToList();
        return !isStrict && causes.Count > 0
            && causes.TrueForAll(cause => cause.First == typeof(MissingNeedException).FullName)
            ? $"left out ({causes[0].Second})"
            : null;
    }

    protected override ITestFrameworkDiscoverer CreateDiscoverer(IAssemblyInfo assemblyInfo) =>
        new TestParts(assemblyInfo, SourceInformationProvider, DiagnosticMessageSink);

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName)
    {
        UserSettings.Drop();
        return new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);
    }

    private sealed class Executor(AssemblyName assembly, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(assembly, sources, diagnostics)
    {
        protected override void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions)
        {
            using var runner = new AssemblyRunner(TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
            Task.Run(runner.RunAsync).GetAwaiter().GetResult();
        }
    }
}

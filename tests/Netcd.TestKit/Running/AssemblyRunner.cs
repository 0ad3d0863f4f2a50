using Xunit;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Netcd.TestKit;

/// <summary>Runs the tests of an assembly: long classes first, and with <see cref="TestLogs"/> for each.</summary>
internal sealed class AssemblyRunner(
    ITestAssembly assembly, IEnumerable<IXunitTestCase> cases, IMessageSink diagnostics, IMessageSink results,
    ITestFrameworkExecutionOptions options)
    : XunitTestAssemblyRunner(assembly, cases, diagnostics, results, options), ITestCollectionOrderer
{
    IEnumerable<ITestCollection> ITestCollectionOrderer.OrderTestCollections(IEnumerable<ITestCollection> testCollections)
    {
        var early = TestCases.Select(one => one.TestMethod.TestClass)
            .Where(type => type.Class.ToRuntimeType().IsDefined(typeof(StartsEarlyAttribute), inherit: true))
            .Select(type => type.TestCollection.UniqueID).ToHashSet();

        // The classes of a named collection run one after the other, so that takes longest.
        return new DefaultTestCollectionOrderer().OrderTestCollections(testCollections)
            .OrderBy(collection => (collection.CollectionDefinition is null, !early.Contains(collection.UniqueID)));
    }

    protected override async Task AfterTestAssemblyStartingAsync()
    {
        await base.AfterTestAssemblyStartingAsync();
        TestCollectionOrderer = this;
    }

    protected override async Task<RunSummary> RunTestCollectionAsync(
        IMessageBus messageBus, ITestCollection testCollection, IEnumerable<IXunitTestCase> testCases,
        CancellationTokenSource cancellationTokenSource)
    {
        using var bus = new Bus(messageBus, TestLogs.Begin());
        return await base.RunTestCollectionAsync(bus, testCollection, testCases, cancellationTokenSource);
    }

    private sealed class Bus(IMessageBus next, TestLogs logs) : IMessageBus
    {
        private static readonly bool IsStrict = Environment.GetEnvironmentVariable("NETCD_TEST_STRICT") == "yes";
        private static readonly string? Sought = Environment.GetEnvironmentVariable("NETCD_LOG_SEARCH");

        public bool QueueMessage(IMessageSinkMessage message)
        {
            switch (message)
            {
                case ITestStarting:
                    logs.StartTest();
                    break;
                case ITestFinished finished:
                    NoteIfLogged(finished.Test.DisplayName);
                    logs.EndTest();
                    break;
                case ITestFailed failed when LeavingOutFramework.ReasonToSkip(failed, IsStrict) is { } reason:
                    return next.QueueMessage(new TestSkipped(failed.Test, reason));
                case ITestFailed failed:
                    var saved = logs.Save(Path.Combine(Fixtures.RepositoryRoot, "artifacts/tests/failed"), failed.Test.DisplayName);
                    return next.QueueMessage(new TestFailed(
                        failed.Test, failed.ExecutionTime, logs.Digest() + saved + failed.Output, failed.ExceptionTypes,
                        failed.Messages, failed.StackTraces, failed.ExceptionParentIndices));
            }

            return next.QueueMessage(message);
        }

        public void Dispose()
        {
            // The next bus belongs to the whole assembly.
        }

        private void NoteIfLogged(string test)
        {
            if (Sought is { Length: > 0 } && logs.Contain(Sought))
            {
                logs.Save(Path.Combine(Fixtures.RepositoryRoot, "artifacts/tests/found"), test);
            }
        }
    }
}

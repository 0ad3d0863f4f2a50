using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Netcd.TestKit;

/// <summary>
/// Finds tests as xunit does, and gives each the trait <c>Part</c>: a number from 1 to 5 that follows from the name of
/// its class. So a new class belongs to a part of <c>./test --all</c> without being listed anywhere.
/// </summary>
internal sealed class TestParts(IAssemblyInfo assembly, ISourceInformationProvider sources, IMessageSink diagnostics)
    : XunitTestFrameworkDiscoverer(assembly, sources, diagnostics)
{
    // As in tools/checks/parts.sh.
    private const int Count = 5;

    protected override bool FindTestsForType(
        ITestClass testClass, bool includeSourceInformation, IMessageBus messageBus,
        ITestFrameworkDiscoveryOptions discoveryOptions)
    {
        var part = (BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(testClass.Class.Name))) % Count) + 1;
        using var bus = new Bus(messageBus, part.ToString(CultureInfo.InvariantCulture));
        return base.FindTestsForType(testClass, includeSourceInformation, bus, discoveryOptions);
    }

    private sealed class Bus(IMessageBus next, string part) : IMessageBus
    {
        public bool QueueMessage(IMessageSinkMessage message)
        {
            if (message is ITestCaseDiscoveryMessage found)
            {
                found.TestCase.Traits["Part"] = [part];
            }

            return next.QueueMessage(message);
        }

        public void Dispose()
        {
            // The next bus belongs to the whole assembly.
        }
    }
}

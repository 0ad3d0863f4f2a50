using System.Runtime.InteropServices;
using Netcd.Testing.Tests;

// Runs the tests of Netcd.Testing one after the other.
var (passed, failed) = (0, 0);
foreach (var test in typeof(EtcdTestClusterTests).GetMethods().Where(one => one.IsDefined(typeof(FactAttribute), inherit: false)))
{
    var rows = test.GetCustomAttributes(inherit: false).OfType<Xunit.Sdk.DataAttribute>().SelectMany(data => data.GetData(test));
    foreach (var row in rows.DefaultIfEmpty([]))
    {
        try
        {
            await ((Task)test.Invoke(new EtcdTestClusterTests(), row)!).WaitAsync(TimeSpan.FromMinutes(2));
            Console.WriteLine($"ok: {test.Name}({string.Join(", ", row)})");
            passed++;
        }
        catch (Exception problem)
        {
            Console.WriteLine($"{test.Name}({string.Join(", ", row)}): {problem}");
            failed++;
        }
    }
}

Console.WriteLine($"{RuntimeInformation.OSDescription}: {passed} passed, {failed} failed");
return failed == 0 && passed > 0 ? 0 : 1;

using Netcd.TestKit;

namespace Netcd.Conformance.Drills;

/// <summary>A class of its own, so that it runs beside the other drills. Its many drills mostly wait.</summary>
[StartsEarly]
public sealed class DoctorDrillTests
{
    [Fact]
    public Task Doctor_names_each_cause_and_all_of_its_advice_runs()
    {
        Needs.Programs("nft", "strace", "haproxy", "openssl", "prlimit");
        return Drill.RunAsync("--seeds=sick/@all,healthy/@all,public/,further/,varied/1002..1003,varied/1006", "--complete", "--parallel=4");
    }
}

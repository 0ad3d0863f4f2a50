using Netcd.Base;

namespace Netcd.Fuzzing.Tests;

/// <summary>Keeps the targets working between campaigns. It needs neither libFuzzer nor instrumented code.</summary>
public sealed class FuzzTargetTests
{
    public static TheoryData<string> Names() => [.. FuzzTargets.All.Select(target => target.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Seeds_are_accepted_and_their_mutations_do_not_crash(string name)
    {
        var target = FuzzTargets.Named(name);
        var seeds = target.Seeds().ToList();
        Assert.All(seeds, seed => Assert.True(target.Execute(seed), Convert.ToHexString(seed)));

        var prng = new Prng(1);
        var refused = 0;
        for (var i = 0; i < 500; i++)
        {
            var input = Mutated(seeds[prng.Next(seeds.Count)], prng);
            var crash = Record.Exception(() => refused += target.Execute(input) ? 0 : 1);
            Assert.True(crash is null, $"{Convert.ToHexString(input)}: {crash}");
        }

        Assert.True(refused > 0);
    }

    [Fact]
    public void Allocation_by_a_length_in_the_input_is_a_crash()
    {
        Assert.True(new Credulous().Execute([0]));
        Assert.Throws<InvalidOperationException>(() => new Credulous().Execute([1]));
    }

    private static byte[] Mutated(byte[] seed, Prng prng)
    {
        List<byte> input = [.. seed];
        for (var count = prng.Next(1, 3); count > 0 && input.Count > 0; count--)
        {
            var at = prng.Next(input.Count);
            input.RemoveRange(at, prng.Next(2));
            input.InsertRange(at, prng.Percent(80) ? [(byte)prng.Next(prng.Percent(50) ? 16 : 256)] : []);
        }

        return [.. input];
    }

    private sealed class Credulous() : FuzzTarget("credulous", inputBytesMax: 1)
    {
        public override IEnumerable<byte[]> Seeds() => [];

        protected override bool Run(byte[] input) => !GC.AllocateArray<byte>(input[0] << 20).Contains((byte)1);
    }
}

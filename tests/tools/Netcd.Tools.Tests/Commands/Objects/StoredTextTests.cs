using System.Text;
using Netcd.CommandLine;
using Netcd.Commands.Objects;
using Netcd.Commands.Output;
using Netcd.Inspect.Tests;
using Netcd.Inspect.Values;

namespace Netcd.Commands.Tests.Objects;

/// <summary>No stored text controls the terminal.</summary>
public sealed class StoredTextTests
{
    private const string Raw = "\u001b[2J\u009b";
    private const string InJson = @"\u001b[2J\u009b";

    private static readonly string Boat = Json("""{"apiVersion":"example.com/v1","kind":"B~","metadata":{"name":"n~","labels":{"l~":"v~"}},"s":"~"}""");

    [Theory]
    [InlineData("get boats --show-labels")]
    [InlineData("get boats,secrets,pods -o wide")]
    [InlineData("get boats -o name")]
    [InlineData("get boats,secrets,pods -o yaml")]
    [InlineData("get boats,secrets,pods -o json")]
    [InlineData("get crd")]
    [InlineData("ls")]
    [InlineData("ls boats,pods")]
    [InlineData("ls boats -o json")]
    [InlineData("tree")]
    [InlineData("tree -o json")]
    [InlineData("tour")]
    [InlineData("top")]
    [InlineData("diff")]
    [InlineData("audit-secrets")]
    public async Task Commands_print_no_control_characters(string command)
    {
        var store = new FakeStore()
            .Put(
                "/registry/apiextensions.k8s.io/customresourcedefinitions/boats.example.com",
                Json(
                    """
                    {"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition","metadata":{"name":"~"},
                    "spec":{"group":"example.com","names":{"plural":"boats","kind":"B~"},"versions":[{"name":"v1","storage":true,
                    "additionalPrinterColumns":[{"name":"C~","type":"string","jsonPath":".s"}]}]}}
                    """))
            .Put($"/registry/example.com/boats/default/n{Raw}", Boat)
            .Put($"/registry/r{Raw}/n{Raw}", Boat)
            .Put($"/registry/pods/default/n{Raw}", Boat)
            .Put($"/registry/secrets/default/n{Raw}", $"k8s:enc:p{Raw}:v{Raw}:k{Raw}:x");
        using var output = new MemoryStream();
        using (var console = new ProgramConsole(Stream.Null, output, output, new Dictionary<string, string>()) { IsOutputTerminal = true })
        {
            var root = new Command("tool", "A tool.")
                .Add(KubernetesCommands.Create(_ => ValueTask.FromResult<Inspect.Reading.IStoreReader>(store)));
            await new CommandLineProgram(root, new ProgramVersion("1", "1"), console).RunAsync(["k8s", .. command.Split(' ')]);
        }

        AssertEscaped(Encoding.UTF8.GetString(output.ToArray()));
    }

    [Fact]
    public void Descriptions_of_values_have_no_control_characters()
    {
        AssertEscaped(ValueContent.Read(Encoding.UTF8.GetBytes(Boat)).Summary);
        AssertEscaped(ReadableYaml.OfValue(Encoding.UTF8.GetBytes($"k8s:enc:p{Raw}:v{Raw}:k{Raw}:x")));
    }

    private static string Json(string text) => text.Replace("~", InJson, StringComparison.Ordinal);

    private static void AssertEscaped(string text)
    {
        Assert.Contains("[2J", text, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(text, character => char.IsControl(character) && character != '\n');
    }
}

using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Objects;

public sealed class PlaceListCommandTests
{
    private static FakeStore Store() => new FakeStore()
        .Put("/registry/pods/default/a", "x").Put("/registry/pods/default/a", "xyz").Put("/registry/pods/other/b", "")
        .Put("/registry/minions/n", "").Put("/registry/services/specs/default/web", "")
        .Put("/registry/example.com/boats/default/anna", "").Put("/registry/health", "");

    [Fact]
    public async Task Resources_are_listed_with_their_prefix()
    {
        var result = await Store().RunAsync("ls");
        Assert.Equal(
            """
            RESOURCE            OBJECTS   PREFIX
            boats.example.com   1         /registry/example.com/boats/
                                1         /registry/health
            nodes               1         /registry/minions/
            pods                2         /registry/pods/
            services            1         /registry/services/specs/

            """, result.Output);
    }

    [Fact]
    public async Task Keys_of_a_resource_are_listed_with_size_and_revision()
    {
        Assert.Equal(
            """
            KEY                        BYTES   WRITES   REVISION
            /registry/pods/default/a   3 B     2        3
            /registry/pods/other/b     0 B     1        4

            """, (await Store().RunAsync("ls", "pods")).Output);
        Assert.Equal(
            "bytes: 0\nkey: /registry/pods/other/b\nrevision: 4\nwrites: 1\n",
            (await Store().RunAsync("ls", "pod/b", "-o", "yaml")).Output);
        Assert.DoesNotContain("other", (await Store().RunAsync("ls", "po", "-n", "default")).Output, StringComparison.Ordinal);
    }
}

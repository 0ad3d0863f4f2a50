namespace Netcd.Utl.Commands.Nodes;

/// <param name="Text">What it does, as a sentence.</param>
/// <param name="RunAsync">Does it. The token ends its waiting.</param>
internal sealed record NodeStep(string Text, Func<CancellationToken, Task> RunAsync)
{
    /// <summary>Returns a step that does not wait.</summary>
    public static NodeStep Of(string text, Action run) => new(text, _ =>
    {
        run();
        return Task.CompletedTask;
    });
}

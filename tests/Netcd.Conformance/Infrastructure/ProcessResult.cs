namespace Netcd.Conformance.Infrastructure;

/// <summary>The exit code and output of a program.</summary>
internal sealed record ProcessResult(int ExitCode, string Output, string Error)
{
    /// <summary>The standard output of a program that must have succeeded.</summary>
    public string Success
    {
        get
        {
            Assert.True(ExitCode == 0, $"exit code {ExitCode}\n{Output}\n{Error}");
            return Output;
        }
    }

    // The generated text would read Success, which may throw.
    public override string ToString() => $"ExitCode = {ExitCode}, Output = {Output}, Error = {Error}";
}

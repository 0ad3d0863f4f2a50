namespace Netcd.Conformance.Trust.Probes;

/// <summary>What a program did with a PKI.</summary>
/// <param name="Accepts">Whether it sent data after the handshake.</param>
/// <param name="Detail">If it accepts, the start of its data and the chain that it sent. Otherwise its reason.</param>
internal sealed record TrustAnswer(bool Accepts, string Detail)
{
    private const string EndPrefix = "ends: ";

    /// <summary>Whether the program ended before it made a handshake.</summary>
    public bool HasEnded => Detail.StartsWith(EndPrefix);

    /// <summary>The answer of a program that has ended. A log has the reason in its last line, and etcdctl in two.</summary>
    public static TrustAnswer Ended(string output)
    {
        var lines = output.TrimEnd().Split('\n');
        return new(Accepts: false, EndPrefix + string.Join(' ', lines.TakeLast(lines[^1].StartsWith('{') ? 1 : 2)));
    }

    /// <summary>Waits for the first data after a handshake, or for an alert or the end of the connection.</summary>
    public static async Task<TrustAnswer> OfAsync(ProbeHandshake handshake, Task<string> firstLine)
    {
        try
        {
            return new(Accepts: true, $"'{await firstLine}', sends {handshake.Received}");
        }
        catch (IOException problem)
        {
            return new(Accepts: false, problem.Message.StartsWith("alert") ? problem.Message : "closes");
        }
    }

    public override string ToString() => $"{(Accepts ? "accepts" : "refuses")}: {Detail}";
}

using Netcd.Base;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients.Transport;

/// <summary>How a client reads a long answer or a stream.</summary>
/// <param name="PieceBytes">The most that it takes at once.</param>
/// <param name="Pause">The longest wait between two pieces.</param>
/// <param name="QueueBytes">What the member's queue for a stream holds.</param>
internal sealed record ReadPace(int PieceBytes, TimeSpan Pause, int QueueBytes)
{
    public static readonly ReadPace Fast = new(int.MaxValue, TimeSpan.Zero, int.MaxValue);

    public static ReadPace Draw(Prng prng) => new(prng.Wild(16, 64 * 1024), prng.WildTime(0.5, 1500), prng.Wild(1, 64 * 1024));

    /// <summary>The size of the next piece. A long message takes a few dozen at most.</summary>
    public int NextPiece(Prng prng, long lengthBytes) =>
        PieceBytes == int.MaxValue ? PieceBytes : prng.Next(1, (int)Math.Max(PieceBytes, lengthBytes / 8));

    public TimeSpan NextPause(Prng prng) => Pause * (prng.Next(100) / 100.0);
}

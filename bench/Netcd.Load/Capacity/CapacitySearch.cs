namespace Netcd.Load.Capacity;

/// <summary>Chooses the sizes to try: larger or smaller until one passes and one fails, then in the gap.</summary>
/// <param name="first">The first size.</param>
/// <param name="growth">The factor between sizes until there is a gap.</param>
/// <param name="largest">No size exceeds this.</param>
internal sealed class CapacitySearch(int first, double growth, int largest)
{
    private const int Smallest = 10;

    // Runs vary by more than this.
    private const double Precision = 1.06;

    /// <summary>The largest size that has passed; 0 if none has.</summary>
    public int Passed { get; private set; }

    /// <summary>The smallest size that has failed; 0 if none has.</summary>
    public int Failed { get; private set; }

    /// <summary>The size to try next; null if the search is over.</summary>
    public int? Next
    {
        get
        {
            var size = (Passed, Failed) switch
            {
                (0, 0) => first,
                (0, _) => Failed / growth,
                (_, 0) => Passed * growth,
                _ => Failed <= Passed * Precision ? 0 : Math.Sqrt((double)Passed * Failed),
            };
            var next = Math.Min(largest, Round(size));
            return next >= Smallest && next > Passed && (Failed == 0 || next < Failed) ? next : null;
        }
    }

    public void Record(int size, bool hasPassed) => (Passed, Failed) = hasPassed ? (size, Failed) : (Passed, size);

    // Keeps two digits.
    private static int Round(double size) => size < 100 ? (int)Math.Round(size) : 10 * Round(size / 10);
}

using Netcd.Backup.Age;
using ZstdSharp;

namespace Netcd.Backup.Format;

/// <summary>Compresses with zstd and then encrypts with age, and reverses that.</summary>
public static class Packing
{
    // The backup often shares its processors with a member. Level 3 takes half as much time again.
    private const int Level = 1;

    /// <summary>Returns a stream to write to. Disposing it completes the output, and leaves the target open.</summary>
    public static Stream Pack(Stream target, IReadOnlyList<AgeRecipient> recipients) => recipients.Count == 0
        ? new CompressionStream(target, Level, leaveOpen: true)
        : new CompressionStream(new AgeWriter(target, recipients), Level, leaveOpen: false);

    /// <summary>Returns the contents of a file. Disposing the stream leaves the source open.</summary>
    /// <exception cref="DamagedFileException">No key fits, or the file is damaged. Reading throws it too.</exception>
    public static Stream Unpack(string name, Stream source, bool isEncrypted, IReadOnlyList<AgeIdentity> identities) =>
        new UnpackingStream(name, () => isEncrypted
            ? new DecompressionStream(AgeReader.Open(source, identities), leaveOpen: false)
            : new DecompressionStream(source, leaveOpen: true));

    /// <summary>Names the file in the errors of the two formats.</summary>
    private sealed class UnpackingStream(string name, Func<Stream> open) : ForwardStream
    {
        private Stream? _inner;

        public override bool CanRead => true;

        public override int Read(Span<byte> buffer)
        {
            try
            {
                return (_inner ??= open()).Read(buffer);
            }
            catch (AgeException problem)
            {
                throw new DamagedFileException(name, problem.Message, problem);
            }
            catch (EndOfStreamException problem)
            {
                throw new DamagedFileException(name, "is truncated", problem);
            }
            catch (ZstdException problem)
            {
                throw new DamagedFileException(
                    name, $"was changed: it cannot be unpacked ({problem.Message})", problem);
            }
        }

        protected override void Dispose(bool disposing)
        {
            _inner?.Dispose();
            base.Dispose(disposing);
        }
    }
}

namespace Netcd.Inspect.Reading;

/// <summary>A store whose files can be read byte for byte. A running cluster is not one.</summary>
public interface IRawStore
{
    /// <summary>Lists the files. They are read unpacked and decrypted.</summary>
    /// <remarks>Opening and reading throw <see cref="StoreReadException"/> for a file that cannot be read.</remarks>
    IEnumerable<RawFile> RawFiles(CancellationToken cancellation);
}

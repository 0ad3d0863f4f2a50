namespace Netcd.Wal;

/// <summary>A damaged length in front of a record that is whole. Opening the log corrects it.</summary>
/// <param name="Path">The segment.</param>
/// <param name="Offset">Where the frame begins.</param>
/// <param name="Found">The value in the file.</param>
/// <param name="Right">The value that the record itself states, and its checksum confirms.</param>
public sealed record WrongLength(string Path, long Offset, ulong Found, ulong Right)
{
    public override string ToString() => $"{Path}: offset {Offset}: a record's length is {Found:x16}, not {Right:x16}";
}

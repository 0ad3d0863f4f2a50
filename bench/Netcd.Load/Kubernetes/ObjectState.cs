using System.Runtime.InteropServices;

namespace Netcd.Load.Kubernetes;

/// <summary>All that the server stores about one object. <see cref="ObjectCodec"/> makes its bytes from this.</summary>
/// <param name="Number">The object's place among those of its resource. Keys have the same order.</param>
/// <param name="Name">Distinguishes the objects that have had this place.</param>
/// <param name="Modified">The revision of the last write.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct ObjectState(int Number, int Name, long Modified)
{
    public long Created { get; init; }

    /// <summary>0 after a deletion.</summary>
    public int Version { get; init; }

    public NoiseValue Value { get; init; }

    public bool Exists => Version > 0;

    /// <summary>Returns the state after a write. Without a value, it is a deletion.</summary>
    public ObjectState After(long revision, int number, int name, NoiseValue? value) => value is null
        ? new(number, name, revision)
        : new(number, name, revision)
        {
            Created = Exists ? Created : revision, Version = Version + 1, Value = value.Value,
        };
}

namespace Netcd.Daemon.Flags;

/// <summary>The types of JSON values, with the names that Go's decoder uses.</summary>
internal enum ConfigKind
{
    Null,
    Bool,
    Number,
    String,
    Array,
    Object,
}

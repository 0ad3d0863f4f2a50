namespace Netcd.Api.Wire;

/// <summary>What it means if a field occurs more than once.</summary>
internal enum FieldRole : byte
{
    /// <summary>The last value counts, and messages are merged. A zero or empty value is not written.</summary>
    Single,

    /// <summary>Each occurrence is an item of a list.</summary>
    Repeated,

    /// <summary>A member of a oneof. The last member replaces all earlier ones, and is written even if zero.</summary>
    Choice,
}

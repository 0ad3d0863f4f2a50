namespace Netcd.Inspect.Cluster.Objects;

/// <summary>The condition that a requirement of a label selector checks.</summary>
internal enum SelectorOperator
{
    /// <summary>The label has one of the values.</summary>
    In,

    /// <summary>The label is missing, or has none of the values.</summary>
    NotIn,

    Exists,

    Missing,

    /// <summary>The label is an integer greater than the value.</summary>
    Greater,

    /// <summary>The label is an integer less than the value.</summary>
    Less,
}

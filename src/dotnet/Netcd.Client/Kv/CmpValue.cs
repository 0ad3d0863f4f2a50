namespace Netcd.Client;

/// <summary>A key's value in a condition, created by <see cref="Cmp"/>.</summary>
/// <example><code>Cmp.Value("key").EqualTo("value")</code></example>
public readonly struct CmpValue
{
    private readonly EtcdBytes _key;

    internal CmpValue(EtcdBytes key) => _key = key;

    /// <summary>The value equals the given one.</summary>
    public Compare EqualTo(EtcdBytes value) => Make(Compare.Types.CompareResult.Equal, value);

    /// <summary>The value differs from the given one.</summary>
    public Compare NotEqualTo(EtcdBytes value) => Make(Compare.Types.CompareResult.NotEqual, value);

    /// <summary>The value is greater than the given one, compared byte by byte.</summary>
    public Compare GreaterThan(EtcdBytes value) => Make(Compare.Types.CompareResult.Greater, value);

    /// <summary>The value is less than the given one, compared byte by byte.</summary>
    public Compare LessThan(EtcdBytes value) => Make(Compare.Types.CompareResult.Less, value);

    /// <summary>Creates the condition with the given comparison.</summary>
    public Compare Make(Compare.Types.CompareResult result, EtcdBytes value) =>
        new()
        {
            Key = _key.Bytes, Target = Compare.Types.CompareTarget.Value, Result = result, Value = value.Bytes,
        };
}

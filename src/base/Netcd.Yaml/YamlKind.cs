namespace Netcd.Yaml;

/// <summary>The types of JSON values, with the names that Go's decoder uses.</summary>
public enum YamlKind
{
    Null,
    Bool,
    Number,
    String,
    Array,
    Object,
}

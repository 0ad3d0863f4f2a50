namespace Netcd.Yaml;

/// <summary>What a <see cref="YamlReader"/> refuses, although etcd takes it.</summary>
[Flags]
public enum YamlRules
{
    /// <summary>As in etcd, the last of several equal keys counts, and only the first document.</summary>
    None = 0,

    /// <summary>Each key has a name, and occurs once in its map.</summary>
    UniqueKeys = 1,

    /// <summary>Further documents must be empty.</summary>
    OneDocument = 2,
}

namespace Netcd.Daemon.Flags;

/// <summary>The type of a flag's value. Each type follows Go's syntax and error messages.</summary>
internal enum FlagKind
{
    Bool,
    Int,
    Int64,
    UInt,
    UInt32,
    UInt64,
    Duration,
    String,

    /// <summary>One of the values in <see cref="FlagDefinition.Choices"/>.</summary>
    Choice,

    /// <summary>Comma-separated texts, sorted and without duplicates.</summary>
    StringList,

    /// <summary>Comma-separated http, https, unix or unixs URLs, sorted and without duplicates.</summary>
    UrlList,

    /// <summary>A <see cref="UrlList"/>, or <c>*</c> for all URLs.</summary>
    UrlListOrAny,

    /// <summary>Comma-separated name=boolean pairs for feature gates.</summary>
    FeatureGates,

    /// <summary>Accepted without effect, so that old command lines keep working.</summary>
    Ignored,
}

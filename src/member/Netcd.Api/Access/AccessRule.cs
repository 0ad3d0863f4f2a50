namespace Netcd.Api.Access;

/// <summary>Who may call a method while authentication is on.</summary>
internal enum AccessRule
{
    /// <summary>Everybody. Even an invalid token is accepted.</summary>
    Open,

    /// <summary>
    /// A token must be valid if there is one. The method checks the permissions for the keys in the request. A caller
    /// without a user has none.
    /// </summary>
    Keys,

    /// <summary>
    /// A token must be valid if there is one. The permissions are checked when the request is applied.
    /// </summary>
    Applied,

    /// <summary>Any user. The method itself makes all further checks.</summary>
    User,

    /// <summary>A user with the role root.</summary>
    Root,
}

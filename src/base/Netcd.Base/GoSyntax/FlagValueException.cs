namespace Netcd.Base.GoSyntax;

/// <summary>The value of a flag, or a combination of values, is invalid. The message is etcd's text.</summary>
public class FlagValueException(string message) : Exception(message);

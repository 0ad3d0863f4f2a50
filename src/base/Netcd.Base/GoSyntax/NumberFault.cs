namespace Netcd.Base.GoSyntax;

/// <summary>Why a text is not a number.</summary>
public enum NumberFault
{
    None,
    InvalidSyntax,
    OutOfRange,
}

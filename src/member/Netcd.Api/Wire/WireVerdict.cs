using System.Runtime.InteropServices;

namespace Netcd.Api.Wire;

/// <summary>The result of checking a request's bytes.</summary>
/// <param name="Problem">The text of etcd's decoder for a malformed message; null for a well-formed one.</param>
/// <param name="Depth">How deeply messages are nested in it.</param>
/// <param name="IsCanonical">Whether it is known to need no <see cref="CanonicalForm"/>.</param>
/// <param name="HasUnreadableField">Whether it has an <see cref="UnknownField"/> that etcd 3.7 cannot read.</param>
/// <param name="HasInvalidString">Whether it has a string that is not UTF-8.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct WireVerdict(
    string? Problem, int Depth, bool IsCanonical, bool HasUnreadableField = false, bool HasInvalidString = false);

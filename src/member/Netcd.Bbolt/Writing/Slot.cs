namespace Netcd.Bbolt.Writing;

/// <summary>
/// One element of a page being changed. The key is at <see cref="Location"/> (in the mapped file or in the arena) and
/// the value follows it. Neither is copied before the page is written, and the garbage collector sees no reference.
/// </summary>
/// <param name="Location">Location of the key, which <see cref="WriteSpace"/> resolves.</param>
/// <param name="ChildOrFlags">In a branch the child page; in a leaf the element's flags.</param>
/// <param name="KeyBytes">Length of the key.</param>
/// <param name="ValueBytes">Length of the value; 0 in a branch.</param>
internal readonly record struct Slot(long Location, ulong ChildOrFlags, int KeyBytes, int ValueBytes)
{
    public bool IsBucket => ((uint)ChildOrFlags & Pages.PageFormat.BucketElementFlag) != 0;
}

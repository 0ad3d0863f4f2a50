using Netcd.Base;
using Netcd.Ctl.Session;
using Netcd.Setup.Nodes;

namespace Netcd.Ctl.Nodes;

/// <summary>
/// Finds <c>--node FILE</c>. The flag takes a value only after an equals sign, so this would select the machine's usual
/// member, and make the file an argument: for <c>del</c>, the start of a range of keys.
/// </summary>
internal static class DetachedValue
{
    private const string Bare = $"--{NodeFlag.Name}";

    /// <summary>Returns why the command line is refused; null if it is sound.</summary>
    public static string? Refusal(IReadOnlyList<string> arguments)
    {
        var end = arguments.TakeWhile(static word => word != "--").Count();
        var flag = arguments.Take(end).ToList().LastIndexOf(Bare);
        if (flag < 0 || arguments[0].StartsWith("__complete", StringComparison.Ordinal))
        {
            return null;
        }

        bool IsValue(int index) => arguments[index] is [not '-', ..] word && (index == flag + 1
            ? word is "true" or "false" || IsNamedLikeSettings(word) || HasSettings(word)
            : IsNamedLikeSettings(word) && HasSettings(word));
        var value = Enumerable.Range(0, end).OrderBy(index => index != flag + 1).FirstOrDefault(IsValue, -1);
        if (value < 0)
        {
            return null;
        }

        var right = new TypedCommand(
        [
            .. arguments.Select((word, index) => index == flag ? $"{Bare}={arguments[value]}" : word)
                .Where((_, index) => index != value),
        ]);
        return $"{Bare} takes its value after an equals sign. Nothing was changed. Run:\n"
            + $"  {VisibleText.Of($"{right}")}\n"
            + $"If {VisibleText.Of(arguments[value])} is an argument of the command, write {Bare}=true.";
    }

    // The file may be misspelled, or hidden from this user.
    private static bool IsNamedLikeSettings(string word) =>
        word.Contains("etcd", StringComparison.Ordinal) && Path.GetExtension(word) is var extension
        && (extension is ".env" or ".yaml" or ".yml" or ".conf" or ".manifest" or ".stopped"
            || (word.StartsWith("/etc/", StringComparison.Ordinal) && extension is not (".db" or ".snap")));

    private static bool HasSettings(string word)
    {
        try
        {
            // A pipe or a device has no length, and reading it could wait for ever.
            var file = new FileInfo(word);
            return file.Exists && (file.ResolveLinkTarget(true) ?? file) is FileInfo { Exists: true, Length: > 0 }
                && new NodeSearch(NodeFiles.OfMachine).Read(file.FullName) is not null;
        }
        catch (Exception problem)
            when (problem is NodeException or IOException or ArgumentException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}

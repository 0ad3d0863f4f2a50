using Netcd.Base;
using Netcd.Doctor.Observed;

namespace Netcd.Ctl.Session;

/// <summary>The words that the operator has typed, from which a refusal makes the right command.</summary>
internal sealed class TypedCommand(IReadOnlyList<string> words)
{
    private static readonly string[] Secrets =
        [GlobalFlags.Password, GlobalFlags.Token, "new-user-password", "dest-password"];

    private static readonly string[] Logins = [GlobalFlags.User, "dest-user"];

    private IEnumerable<string> Front => words.TakeWhile(static word => word != "--");

    /// <summary>Removes a flag that takes a value.</summary>
    public TypedCommand Without(string flag) => Change(flag, static _ => null);

    public TypedCommand With(string flag, string value) => new([$"--{flag}={value}", .. Without(flag).Words]);

    /// <summary>Returns the line for a shell. It has no password, so the command asks for that.</summary>
    public override string ToString()
    {
        var shown = Logins.Aggregate(
            Secrets.Aggregate(this, static (line, flag) => line.Without(flag)),
            static (line, flag) => line.Change(flag, static login => login.Split(':')[0]));
        var all = shown.Change(
            GlobalFlags.Endpoints,
            static list => string.Join(',', EndpointSecrets.Split(list).Select(EndpointText.WithoutCredentials))).Words;
        var addsUser = all.Contains("user") && all.Contains("add");
        return string.Join(' ', all.Select(word => addsUser && word is [not '-', ..] ? word.Split(':')[0] : word)
            .Select(ShellText.Quote).Prepend("etcdctl"));
    }

    private IReadOnlyList<string> Words => words;

    // Replaces the value of a flag, or removes the flag for null.
    private TypedCommand Change(string flag, Func<string, string?> change)
    {
        var (rest, result) = (new Queue<string>(Front), new List<string>());
        while (rest.TryDequeue(out var word))
        {
            var parts = word.Split('=', 2);
            if (parts[0] != $"--{flag}")
            {
                result.Add(word);
            }
            else if (change(parts.Length == 2 ? parts[1] : rest.TryDequeue(out var next) ? next : "") is { } value)
            {
                result.Add($"--{flag}={value}");
            }
        }

        return new TypedCommand([.. result, .. words.Skip(Front.Count())]);
    }
}

using System.Collections.Concurrent;
using Netcd.Native.Signals;

namespace Netcd.Failpoints;

/// <summary>The failpoints that are set. It carries out their actions. Thread safe.</summary>
internal sealed class FailpointTable
{
    // That of a panic in Go.
    private const int PanicExitCode = 2;

    private readonly ConcurrentDictionary<string, FailpointSetting> _settings = new(StringComparer.Ordinal);

    /// <summary>A panic waits for this lock, so that the request that has set it still gets its answer.</summary>
    public Lock PanicGate { get; } = new();

    public FailpointSetting? Find(string name) => _settings.GetValueOrDefault(name);

    /// <exception cref="FormatException">The failpoint does not exist, or the terms are wrong.</exception>
    public void Set(string name, string terms) =>
        _settings[name] = FailpointNames.All.Contains(name)
            ? new FailpointSetting(terms)
            : throw new FormatException($"the failpoint \"{name}\" does not exist");

    /// <summary>Sets failpoints from a list like <c>a=panic;b=sleep(10)</c>.</summary>
    /// <inheritdoc cref="Set" path="/exception"/>
    public void SetAll(string list)
    {
        foreach (var item in list.Split(';', StringSplitOptions.RemoveEmptyEntries))
        {
            if (item.Split('=') is not [var name, var terms])
            {
                throw new FormatException($"\"{item}\" is not NAME=TERMS");
            }

            Set(name, terms);
        }
    }

    /// <summary>Returns false if the failpoint was not set.</summary>
    public bool Clear(string name) => _settings.TryRemove(name, out _);

    public void Hit(string name)
    {
        var term = Find(name)?.Next();
        switch (term?.Action)
        {
            case FailpointAction.Sleep:
                Thread.Sleep(term.Duration);
                break;
            case FailpointAction.Print:
                Console.WriteLine($"failpoint print: {name}");
                break;
            case FailpointAction.Panic:
                lock (PanicGate)
                {
                    // Not an exception: the member would catch it and stop in good order.
                    Console.Error.WriteLine($"panic: failpoint panic: {name}");
                    NativeSignal.Exit(PanicExitCode);
                }

                break;
        }
    }
}

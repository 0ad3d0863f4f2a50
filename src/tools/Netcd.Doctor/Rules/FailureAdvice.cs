using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>What a kind of failure means for endpoints, and what to do about it.</summary>
internal sealed record FailureAdvice(string Rule, string Summary, IReadOnlyList<Remedy> Next)
{
    public static FailureAdvice Of(FailureKind kind, IReadOnlyList<string> endpoints, CommandText commands)
    {
        var list = Phrases.List(endpoints);
        Remedy Again(string text, string? others) => new(text, commands.Etcdctl("doctor", others));
        string WithScheme(string scheme) =>
            string.Join(',', endpoints.Select(one => $"{scheme}://{one.Split("://")[^1]}"));
        var allMembers = new Remedy(
            "A member that was started without a quorum serves no clients. Start the other members, and name them "
            + "all in --endpoints.");
        return kind switch
        {
            FailureKind.NotEtcd => new(
                "not-etcd",
                $"{Phrases.Subject(endpoints, "is", "are")} not etcd: another program answers.",
                [new("Find etcd's client port, usually 2379, on its machine.", "ss -ltnp | grep etcd")]),
            FailureKind.WrongPort => new(
                "wrong-port",
                $"{Phrases.Subject(endpoints, "is", "are")} not the client port of etcd.",
                [new("Use the port of --listen-client-urls, usually 2379.", "ss -ltnp | grep etcd")]),
            FailureKind.NeedsTls => new(
                "wrong-scheme",
                $"{Phrases.Subject(endpoints, "needs", "need")} TLS.",
                [Again("Use https, with --cacert, --cert and --key.", WithScheme("https"))]),
            FailureKind.HasNoTls => new(
                "wrong-scheme",
                $"{Phrases.Subject(endpoints, "does", "do")} not use TLS.",
                [Again("Use http.", WithScheme("http"))]),
            FailureKind.Malformed => new(
                "bad-endpoint",
                $"{Phrases.Subject(endpoints, "is", "are")} not a valid endpoint.",
                [new("Write an endpoint as http://HOST:PORT or https://HOST:PORT.")]),
            FailureKind.Denied => new(
                "denied",
                $"{Phrases.Subject(endpoints, "refuses", "refuse")} to answer this user.",
                [new("Run the command again with --user, as a user with the role root.")]),
            FailureKind.Refused => new(
                "unreachable",
                $"Nothing listens at {list}.",
                [
                    Remedy.Reading("See on that machine whether etcd runs.", static one => one.Status).StartsOwn(),
                    allMembers,
                ]),
            FailureKind.NoRoute => new(
                "unreachable",
                $"{list} cannot be reached from this machine.",
                [new("Check the address, the network, and whether the machine is on.")]),
            _ => new(
                "unreachable",
                $"{Phrases.Subject(endpoints, "does", "do")} not answer.",
                [Advice.ReadLog(list), allMembers]),
        };
    }
}

using System.Text.RegularExpressions;

namespace Netcd.Tidy;

/// <summary>Checks that a name means the same in every project.</summary>
public sealed partial class NameTests
{
    // Each program has a type with this name.
    private static readonly HashSet<string> Repeated = ["Program"];

    [Fact]
    public void No_type_name_is_declared_in_two_projects()
    {
        var declared = Checkout.Sources
            .SelectMany(file => TypeName().Matches(Checkout.Text(file))
                .Select(match => (Name: match.Groups["name"].Value, Project: Checkout.ProjectOf(file))))
            .ToLookup(type => type.Name, type => type.Project);
        Assert.True(declared.Count > 1000);
        Assert.Empty(declared
            .Where(name => !Repeated.Contains(name.Key) && name.Distinct().Skip(1).Any())
            .Select(name => $"{name.Key}: {string.Join(", ", name.Distinct())}"));
    }

    // The public types of the client library keep the namespaces with which they were released.
    [Fact]
    public void Namespaces_follow_folders() => Assert.Empty(
        from file in Checkout.Sources
        where file.StartsWith("src/", StringComparison.Ordinal) && !file.StartsWith("src/dotnet/Netcd.Client/", StringComparison.Ordinal)
        let folder = string.Join('.', file.Split('/')[2..^1])
        from line in Checkout.Text(file).Split('\n')
        where line.StartsWith("namespace ", StringComparison.Ordinal)
        where line != $"namespace {(folder == "Netcd.Tls.Released" ? "Netcd.Grpc.Tls" : folder)};"
        select $"{file}: {line}");

    // They exist only for programs that were compiled against a released client library (ADR 15).
    [Fact]
    public void The_released_TLS_types_are_hidden_and_the_product_does_not_use_them()
    {
        var isReleased = Checkout.Sources
            .Where(file => file.StartsWith("src/", StringComparison.Ordinal))
            .ToLookup(file => file.StartsWith("src/network/Netcd.Tls/Released/", StringComparison.Ordinal));
        Assert.NotEmpty(isReleased[true]);
        Assert.Empty(
            from file in isReleased[true]
            let text = Checkout.Text(file)
            from type in TypeName().Matches(text)
            where !text[..type.Index].EndsWith("[EditorBrowsable(EditorBrowsableState.Never)]\n", StringComparison.Ordinal)
            select $"{file}: {type.Groups["name"].Value}");
        Assert.Equal(
            ["src/network/Netcd.Grpc/ForwardedTypes.cs"],
            isReleased[false].Where(file => ReleasedNamespace().IsMatch(HiddenMember().Replace(Checkout.Text(file), ""))));
    }

    [GeneratedRegex(@"\[EditorBrowsable\(EditorBrowsableState\.Never\)\]\n.*")]
    private static partial Regex HiddenMember();

    [Theory]
    [InlineData("Snapshot", "Bbolt", "Store")]
    [InlineData("Publish",  "Bbolt", "Store", "Offline", "Raft", "Wal")]
    [InlineData("Commit",   "Wal")]
    public void A_glossary_word_names_no_type_or_method_where_its_meaning_does_not_apply(string word, params string[] projects)
    {
        var files = Checkout.Sources
            .Where(file => projects.Any(project => Checkout.ProjectOf(file) == $"Netcd.{project}"))
            .ToList();
        Assert.NotEmpty(files);
        Assert.Empty(
            from file in files
            from match in TypeName().Matches(Checkout.Text(file)).Concat(MethodName().Matches(Checkout.Text(file)))
            where match.Groups["name"].Value.Contains(word, StringComparison.Ordinal)
            select $"{file}: {match.Groups["name"].Value}");
    }

    [GeneratedRegex(@"^ +(?:public|internal|private) [^=(\n]* (?<name>\w+)\(", RegexOptions.Multiline)]
    private static partial Regex MethodName();

    // Code in Netcd.Grpc and below could also write Tls.PemFile.
    [GeneratedRegex(@"\bGrpc\.Tls\b|\bTls\.(?:CertificateTrust|ClientTls|OwnCertificate|Pem(?:Certificates|File|Text)|Subject|TlsAlert|WatchedFile)\b")]
    private static partial Regex ReleasedNamespace();

    // Nested types are ignored, because code names them together with the outer type.
    [GeneratedRegex(
        @"^(?:(?:public|internal|static|sealed|abstract|partial|readonly|ref|unsafe) )*"
        + @"(?:class|struct|record struct|record|interface|enum|delegate [^\s(]+) (?<name>\w+)",
        RegexOptions.Multiline)]
    private static partial Regex TypeName();
}

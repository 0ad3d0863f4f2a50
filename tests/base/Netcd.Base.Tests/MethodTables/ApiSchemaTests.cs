using Netcd.MethodTables.Schema;
using Netcd.MethodTables.Tables;

namespace Netcd.MethodTables.Tests;

/// <summary>The tests of Netcd.Api compare the real tables with what protoc makes of the same files.</summary>
public sealed class ApiSchemaTests
{
    [Fact]
    public void A_method_has_its_streams_and_the_marks_of_its_line_and_service()
    {
        var schema = Read("message A {}|service KV { // proxied|rpc HashKV(A) returns (stream A); // /v3/a endless|}");
        var method = Assert.Single(schema.Methods);
        Assert.Equal(("KvHashKv", "/p.KV/HashKV"), (method.Identifier, method.Path));
        Assert.Equal((false, true), (method.StreamsRequests, method.StreamsResponses));
        Assert.Equal(["proxied", "/v3/a", "endless"], method.Marks);
    }

    [Fact]
    public void A_nested_type_hides_an_outer_one()
    {
        var schema = Read("message B {}|message A {|enum B {|NONE = 0;|}|}");
        Assert.Equal(("p.A.B", "p.B"), (schema.Get("p.A", "B").FullName, schema.Get("p.C", "B").FullName));
    }

    [Theory]
    [InlineData("message A { int64 a = 1; }",                     "a.proto:2: expected one declaration")]
    [InlineData("message A {|int64 a = 1 [deprecated = true];|}", "a.proto:3: expected one declaration")]
    [InlineData("service T { // proxy|}",                         "a.proto:2: \"proxy\" is not a mark")]
    [InlineData("message B {}",                                   "p.S: unknown type A")]
    [InlineData("message A {|double a = 1;|}",                    "p.A.a: WireCheck and CanonicalForm do not support")]
    [InlineData("message A {|repeated int64 a = 1;|}",            "p.A.a: WireCheck and CanonicalForm do not support")]
    [InlineData("message A {|map<string, bool> a = 1;|}",         "p.A.a: WireCheck and CanonicalForm do not support")]
    [InlineData("message A {|oneof x {|bool a = 1;|}|oneof y {|bool b = 2;|}|}", "p.A: CanonicalForm supports only one oneof")]
    public void A_request_that_the_tables_cannot_describe_is_refused(string lines, string problem)
    {
        var refusal = Assert.Throws<InvalidDataException>(
            () => ShapeTable.Write(Read($"{lines}|service S {{|rpc M(A) returns (A);|}}")));
        Assert.StartsWith(problem, refusal.Message, StringComparison.Ordinal);
    }

    private static ApiSchema Read(string lines) => new([("a.proto", $"package p;|{lines}".Replace('|', '\n'))]);
}

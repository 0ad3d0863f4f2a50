using System.Text;
using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Tests;

public sealed class ObjectReaderTests
{
    [Theory]
    [InlineData("")]
    [InlineData("plain text")]
    [InlineData("{\"a\": 1}")]
    [InlineData("{\"apiVersion\": \"v1\", \"kind\": \"Pod\"")]
    [InlineData("{\"apiVersion\": \"v1\", \"kind\": \"Pod\"} more")]
    [InlineData("k8s\0")]
    [InlineData("k8s\0damaged")]
    [InlineData("k8s:enc:")]
    public void Values_without_an_object_return_null(string value)
    {
        Assert.Null(ObjectReader.Read(Encoding.UTF8.GetBytes(value), KindTable.BuiltIn));
        Assert.Null(ObjectReader.ReadHeader(Encoding.UTF8.GetBytes(value), KindTable.BuiltIn));
    }

    [Theory]
    [InlineData("k8s:enc:aescbc:v1:key-1:\u0001\u0002", "aescbc", "v1", "key-1")]
    [InlineData("k8s:enc:secretbox:v1:2026:x", "secretbox", "v1", "2026")]
    [InlineData("k8s:enc:kms:v2:vault:\n\u0003", "kms", "v2", "vault")]
    public void Encrypted_values_name_provider_and_key(string value, string provider, string version, string key)
    {
        var bytes = Encoding.UTF8.GetBytes(value);
        var stored = ObjectReader.Read(bytes, KindTable.BuiltIn)!;
        Assert.Equal(ValueEncoding.Encrypted, stored.Encoding);
        Assert.Equal(new EncryptionLabel(provider, version, key), stored.Encryption);
        Assert.Null(stored.Content);
        Assert.Equal(stored.Encryption, ObjectReader.ReadHeader(bytes, KindTable.BuiltIn)!.Encryption);
    }

    [Fact]
    public void Json_is_read_as_in_an_api_server()
    {
        var stored = Read("""{"kind":"A","apiVersion":"b/v1","z":[1,1.5,1e3,9007199254740993],"a":"\ud83d\ude00 \ud83d \u00e9"}""");
        Assert.Equal(ValueEncoding.Json, stored.Encoding);
        Assert.Equal(("b/v1", "A", true), (stored.ApiVersion, stored.Kind, stored.IsKnownKind));
        Assert.Equal(["a", "apiVersion", "kind", "z"], stored.Content!.Select(member => member.Key));
        Assert.Equal("\U0001f600 \ufffd é", stored.Content!["a"]!.GetValue<string>());
        Assert.Equal("[1,1.5,1000,9007199254740993]", stored.Content!["z"]!.ToJsonString());
    }

    [Fact]
    public void Cbor_is_read_as_an_api_server_writes_it()
    {
        byte[] value =
        [
            0xd9, 0xd9, 0xf7, 0xa4, // CBOR; a map of 4
            0x41, .. "a"u8, 0x85, // "a": a list of 5
            0x18, 0x64, 0x20, 0xf9, 0x3e, 0x00, 0xd6, 0x42, 1, 2, 0xf6, // 100, -1, 1.5, two bytes for Base64, null
            0x44, .. "kind"u8, 0x41, .. "K"u8,
            0x41, .. "z"u8, 0xbf, 0x61, .. "x"u8, 0xf5, 0xff, // "z": an open map with a text: true
            0x4a, .. "apiVersion"u8, 0x42, .. "v1"u8,
        ];
        var stored = ObjectReader.Read(value, KindTable.BuiltIn)!;
        Assert.Equal((ValueEncoding.Cbor, "v1", "K"), (stored.Encoding, stored.ApiVersion, stored.Kind));
        Assert.Equal("""{"a":[100,-1,1.5,"AQI=",null],"apiVersion":"v1","kind":"K","z":{"x":true}}""", stored.Content!.ToJsonString());
        Assert.Null(ObjectReader.Read(value.AsMemory(0, value.Length - 1), KindTable.BuiltIn));
    }

    [Fact]
    public void Json_names_may_contain_invalid_text()
    {
        var value = """{"\ud800 long name":1,"api\u0056ersion":"v1","kind":"K","kind":"L","metadata":{"\udc00 long name":1,"name":"n"}}"""u8
            .ToArray();
        var stored = ObjectReader.Read(value, KindTable.BuiltIn)!;
        Assert.Equal(("v1", "L"), (stored.ApiVersion, stored.Kind));
        Assert.Equal(1, stored.Content!["\ufffd long name"]!.GetValue<long>());
        var header = ObjectReader.ReadHeader(value, KindTable.BuiltIn)!;
        Assert.Equal(("v1", "L", "n"), (header.ApiVersion, header.Kind, header.Name));
    }

    [Fact]
    public void Json_headers_have_labels_and_owners()
    {
        var header = ObjectReader.ReadHeader(
            """
            {"apiVersion":"b/v1","kind":"A","spec":{"x":1},"metadata":{"name":"n","namespace":"s","uid":"u",
            "creationTimestamp":"2026-01-02T03:04:05Z","labels":{"app":"web"},
            "ownerReferences":[{"apiVersion":"apps/v1","kind":"Deployment","name":"o","uid":"v","controller":true}]}}
            """u8.ToArray(),
            KindTable.BuiltIn)!;
        Assert.Equal(("n", "s", "u"), (header.Name, header.Namespace, header.Uid));
        Assert.Equal(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero), header.Created);
        Assert.Equal("web", header.Labels["app"]);
        Assert.Equal([new ObjectOwner("apps/v1", "Deployment", "o", "v", IsController: true)], header.Owners);
    }

    [Fact]
    public void Unknown_kinds_show_metadata_and_numbered_fields()
    {
        var table = KindTable.BuiltIn.With(new StringReader(
            """
            package example/v1 example.com/v1
            kind Widget
            1 metadata? meta/v1.ObjectMeta
            2 spec? WidgetSpec
            type WidgetSpec
            1 size? *int32
            2 names? []string
            3 ratio? *double
            """));
        var widget = (JsonObject)YamlText.Read(
            """
            apiVersion: example.com/v1
            kind: Widget
            metadata: {name: w}
            spec: {size: 3, names: [a, b], ratio: 0.5}
            """)!;
        var value = ObjectWriter.Write(widget, ValueEncoding.Protobuf, table);
        Assert.True(JsonNode.DeepEquals(widget, ObjectReader.Read(value, table)!.Content));

        var unknown = ObjectReader.Read(value, KindTable.BuiltIn)!;
        Assert.False(unknown.IsKnownKind);
        Assert.Equal("w", unknown.Content!["metadata"]!["name"]!.GetValue<string>());
        Assert.Equal("""{"1":3,"2":["a","b"],"3":"fixed64:000000000000e03f"}""", unknown.Content["2"]!.ToJsonString());
        Assert.Equal(value, ObjectWriter.Write(unknown.Content, ValueEncoding.Protobuf, KindTable.BuiltIn));
    }

    [Fact]
    public void Objects_that_do_not_match_their_kind_show_numbered_fields()
    {
        var older = KindTable.BuiltIn.With(new StringReader("package core/v1 v1\nkind ConfigMap\n2 data? *int64\n3 extra? string"));
        var map = (JsonObject)YamlText.Read("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: 5\nextra: b")!;
        var value = ObjectWriter.Write(map, ValueEncoding.Protobuf, older);
        var stored = ObjectReader.Read(value, KindTable.BuiltIn)!;
        Assert.False(stored.IsKnownKind);
        Assert.Equal((5L, "b"), (stored.Content!["2"]!.GetValue<long>(), stored.Content!["3"]!.GetValue<string>()));
        Assert.Equal("a", stored.Content!["metadata"]!["name"]!.GetValue<string>());
        Assert.Equal(value, ObjectWriter.Write(stored.Content!, ValueEncoding.Protobuf, KindTable.BuiltIn));
    }

    [Fact]
    public void Fields_of_a_newer_kubernetes_are_kept()
    {
        var newer = KindTable.BuiltIn.With(new StringReader(
            """
            package core/v1 v1
            type PodSpec
            999 future? string
            type VolumeSource
            998 tape? string
            """));
        var pod = (JsonObject)YamlText.Read(
            """
            apiVersion: v1
            kind: Pod
            spec:
              future: yes please
              volumes:
              - name: a
                tape: left
            """)!;
        var value = ObjectWriter.Write(pod, ValueEncoding.Protobuf, newer);
        Assert.Equal("yes please", ObjectReader.Read(value, newer)!.Content!["spec"]!["future"]!.GetValue<string>());

        var known = ObjectReader.Read(value, KindTable.BuiltIn)!.Content!;
        Assert.Equal("yes please", known["spec"]!["999"]!.GetValue<string>());
        Assert.Equal("left", known["spec"]!["volumes"]![0]!["2.998"]!.GetValue<string>());
        Assert.Equal(value, ObjectWriter.Write(known, ValueEncoding.Protobuf, KindTable.BuiltIn));
    }

    private static StoredObject Read(string value) =>
        ObjectReader.Read(Encoding.UTF8.GetBytes(value), KindTable.BuiltIn)!;
}

using Netcd.TestKit;

namespace Netcd.Commands.Tests.Recovery;

/// <summary>Objects named default/db, as kube-apiserver 1.34.3 encrypted them, and its configuration in a file.</summary>
internal sealed class EncryptedValues : IDisposable
{
    public const string CbcKey = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

    public const string Config = $$"""
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
        - resources: [secrets]
          providers:
          - aescbc: {keys: [{name: key1, secret: {{CbcKey}}}]}
          - identity: {}
        - resources: [configmaps]
          providers:
          - aesgcm: {keys: [{name: key1, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}
        - resources: [podtemplates]
          providers:
          - secretbox: {keys: [{name: key1, secret: MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=}]}
        """;

    private const string Secret = """
        azhzOmVuYzphZXNjYmM6djE6a2V5MTqY3PdFzkB377f3hAcT9k+a+aT9WBqmV93L8yfoDzYizFVxAmGS0KB7xVZO2TF1IQefFP5dK7zojwE0
        v5WmIYHECrBjXowgt6Br2owil0r7ay2vq+jhZrbz/gEjqL/n/HpVZ8lbVr9CoLysA5KKaggn9VOG3lhtbOHuIfH+HVe6UimJsAZ+/hO0EJjo
        V2Dl8SPtc81FR7S4Fv6tXzA9H1n3+c3MYN1A6g2I8ikCdyRvgj6kQv4d2Tq/moE6nVJwY7LRfYrnD2DH7vnwZRBfhVQYJVdSGXGvZxm9ySB6
        tWgqSZeeiqeWCfsBP2b62aRENj3fqSmOfG9yrcEAhtYpsVQB
        """;

    private const string ConfigMap = """
        azhzOmVuYzphZXNnY206djE6a2V5MTp8KjefKVD8P4/nOKMQ7pq1KOrpCWFWk0Iil9kwaus3tfpSe3FYaDXs1/Nje16LQOQtYLHCyDUleqLg
        q6tX1cwOxDifV/PLnNrJBhi4UHU3yVETB30krq/epeyFQEupoJc5tPpRFCtjCQaZ44Y9DmQuSNILQqEvIknFhcwC/SeN+9MqacqqWNEHefur
        6xzCt8i025SOEd40sSOaDcPHCVf2Rsbjodvf0fGnqkzPrL30YnXXrYZN8tKAPGzIrgWPRcfdOMMjG9OB9ET7ItdziYh5qqxkFCqJJhFqFVhL
        WVBCQlYy/qGBbSQ2AOiB7GKelQ+K
        """;

    private const string PodTemplate = """
        azhzOmVuYzpzZWNyZXRib3g6djE6a2V5MToTMYShnuEfglHDmfjimVTdJkIaViJWYk9NoEhoITohGFqdSHQJ1QdlOiS9yr13SFKdHptZyl8S
        xRD0Lsw6NFTd9eJvZTCxwojOyCjZatdmSAKAKlc4XNWsgxcnGMMUdW6hMxuYX6LJu+wAOlulLzN2M6znWkpX5tX9+Z76hF5u9/x0/G8gngO9
        XgOXohz2lwl+qMIDd5dR5yzWzfI8VqGNH0T0M3YkvaHTdECgwBDHpF0WSK7M++5IdxRtAw9v1/f+MIStCG/VhjIRKxVHjICZo4K2P2o+G7mj
        nFHAwYUoTvOj60UdIWfrydf46PGmND1OJqsG68h9qJk8acyw4aN7oGZglvbbYnegvSvB89djRQRSFiFCMCOeazCjdggfLG3pWidFGMbjKGhO
        frikOn71SZDeUyZ4JSBABaIbUaBH3LEnqkDooM0zT6fKUYz9ARiA6ef9dCGjc5YINoDiw5pRTgLYD5KqMpbKUV1kXr0c1bMJpENnNg9FCGwa
        RnWY40HTFsQg4D7+1JNDVHGUoA0qwWo/ziPV96WYHNfvBDLhViMtOnk/RotaRP9p/mSZ7tUrTejp2DWUUk9dCOHUQnZ1PGrgQBiPshAIqQLr
        yFnNEhJDknVXU+3SzQPkwk6cNPjzAt9vnZciMNYDPZmtc8HlNkAKz08XyM/RYpSI5EMN/zSEMJTO1SbI1Q/PnUQpyVt90bvyGy0RJAiTvSya
        JYyuhotH/yjvWt5La7AKMyaWcJfgkYWPJSVuTXXiQE6sh5eaj4L712RYvHZ/LLC+jDkwRYjOBPl8kh7mCGyEUJmqEsEA/FQf9zEl4isDeojz
        Hr5DSIUCMGefX2pv5D/l+4YA6XVDLR+mxh9GJCjWddqaAGLH30vC24UW1gCALtUewmDiCAIgCw==
        """;

    private readonly TemporaryDirectory _directory = new();

    public static byte[] Of(string resource) => Convert.FromBase64String(
        resource switch { "secrets" => Secret, "configmaps" => ConfigMap, _ => PodTemplate });

    /// <summary>Writes a configuration, and returns the flag that names it.</summary>
    public string Flag(string config = Config)
    {
        File.WriteAllText(_directory.File("keys.yaml"), config);
        return $"--encryption-config={_directory.File("keys.yaml")}";
    }

    public void Dispose() => _directory.Dispose();
}

using System.Globalization;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;

namespace Netcd.Backup.Stores;

/// <summary>The settings of AWS's tools that the SDK does not apply itself. Variables win over the profile.</summary>
internal sealed record S3Settings
{
    private const string UsualRegion = "us-east-1";

    public string? Region { get; init; }

    /// <summary>Whether the bucket goes into the path, and not the host name; null if the user has not said.</summary>
    public bool? IsPathStyle { get; init; }

    /// <summary>How often a request is sent at most; null if the user has not said.</summary>
    public int? AttemptsMax { get; init; }

    /// <summary>The keys; null for the SDK's usual sources.</summary>
    public AWSCredentials? Credentials { get; init; }

    /// <summary>Creates the SDK's settings, which have the server's address.</summary>
    public Func<AmazonS3Config> NewConfig { get; init; } = static () => new AmazonS3Config();

    /// <param name="environment">Returns the value of a variable.</param>
    public static S3Settings Read(Func<string, string?> environment)
    {
        var home = Variable("HOME") ?? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var name = Variable("AWS_PROFILE") ?? "default";
        Dictionary<string, string> profile = new(StringComparer.OrdinalIgnoreCase);
        ReadProfile(Variable("AWS_CONFIG_FILE") ?? $"{home}/.aws/config", name, profile);
        ReadProfile(Variable("AWS_SHARED_CREDENTIALS_FILE") ?? $"{home}/.aws/credentials", name, profile);
        var attempts = Variable("AWS_MAX_ATTEMPTS") ?? profile.GetValueOrDefault("max_attempts");
        return new S3Settings
        {
            Region = Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION") ?? profile.GetValueOrDefault("region"),
            AttemptsMax = int.TryParse(attempts, CultureInfo.InvariantCulture, out var count) && count > 0
                ? count
                : null,
            IsPathStyle = profile.GetValueOrDefault("s3.addressing_style") switch
            {
                "path" => true,
                "virtual" => false,
                _ => null,
            },
        };

        string? Variable(string name) => environment(name) is { Length: > 0 } value ? value : null;
    }

    /// <param name="needsVirtualHost">Whether the server has refused a bucket in the path.</param>
    public AmazonS3Config Configure(bool needsVirtualHost)
    {
        // Many other S3 servers reject the newer checksums. Uploads have Content-MD5 instead.
        var config = NewConfig();
        config.MaxErrorRetry = 1;
        config.RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED;
        config.ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED;
        config.ForcePathStyle = IsPathStyle ?? false;
        if (config.ServiceURL is { Length: > 0 } own)
        {
            // Such a server rarely has a DNS name for each bucket, or a region.
            config.ServiceURL = own;
            config.ForcePathStyle = IsPathStyle ?? !needsVirtualHost;
            config.AuthenticationRegion = Region ?? UsualRegion;
        }
        else if (Region is not null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(Region);
        }

        return config;
    }

    // The SDK does not expose nested settings. An indented "b = c" below "a =" is stored as "a.b".
    private static void ReadProfile(string path, string name, Dictionary<string, string> settings)
    {
        var (isChosen, parent, parentIndent) = (false, "", 0);
        foreach (var line in LinesOf(path))
        {
            var (text, indent) = (line.Trim(), line.Length - line.TrimStart().Length);
            if (text.StartsWith('['))
            {
                var words = text[1..].Split(']')[0].Split([' ', '\t'], 2, StringSplitOptions.TrimEntries);
                (isChosen, parent) = ((words is ["profile", var own] ? own : string.Join(' ', words)) == name, "");
            }
            else if (isChosen && text is not ['#' or ';', ..]
                && text.Split('=', 2, StringSplitOptions.TrimEntries) is [var key, var value])
            {
                parent = indent > parentIndent ? parent : "";
                if (value.Length > 0)
                {
                    settings[parent + key] = value.Split(' ', '\t')[0];
                }
                else if (parent.Length == 0)
                {
                    (parent, parentIndent) = (key + ".", indent);
                }
            }
        }
    }

    private static string[] LinesOf(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // A service may have its keys in variables, and no right to read its home directory.
            return [];
        }
    }
}

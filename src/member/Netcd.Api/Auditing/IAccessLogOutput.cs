namespace Netcd.Api.Auditing;

/// <summary>Takes the lines of an <see cref="AccessLog"/>.</summary>
public interface IAccessLogOutput
{
    /// <summary>Copies whole lines, or counts them as dropped. It must not block or throw.</summary>
    void Append(ReadOnlySpan<byte> lines, int count);
}

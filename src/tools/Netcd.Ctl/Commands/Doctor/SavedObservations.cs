using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Disk;
using Netcd.Doctor.Observed;

namespace Netcd.Ctl.Commands.Doctor;

/// <summary>The files of <c>doctor --save</c> and <c>--from</c>.</summary>
internal static class SavedObservations
{
    private const string Start = "{\n  \"format\":";

    /// <param name="path">The file, or "-" for standard input.</param>
    /// <param name="console">The console.</param>
    public static async Task<Observations> ReadAsync(string path, ProgramConsole console)
    {
        try
        {
            await using var file = path == "-" ? null : File.OpenRead(SystemPath.Of(path));
            using var contents = new MemoryStream();
            var buffer = new byte[64 * 1024];
            while (await (file ?? console.Input).ReadAsync(buffer) is > 0 and var count)
            {
                contents.Write(buffer, 0, count);
                if (contents.Length > ObservationFile.BytesMax)
                {
                    throw new FormatException($"it is larger than {ObservationFile.BytesMax >> 20} MiB");
                }
            }

            return ObservationFile.Read(contents.ToArray());
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new ExitException(
                ExitCodes.InvalidInput, VisibleText.Of($"cannot read the observations in {path}: {problem.Message}"));
        }
    }

    /// <summary>Returns why the file was not written; null if it was. It replaces only earlier observations.</summary>
    public static string? TryWrite(string path, Observations observations)
    {
        try
        {
            var file = new FileInfo(SystemPath.Of(path));
            var target = file.LinkTarget is null ? file : file.ResolveLinkTarget(returnFinalTarget: true);
            if (target is FileInfo { Exists: true, Length: > 0 } existing && HasOtherContents(existing))
            {
                return VisibleText.Of($"{path} exists and holds something else, so the observations were not saved");
            }

            File.WriteAllBytes(file.FullName, ObservationFile.Write(observations));
            return null;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return VisibleText.Of($"cannot save the observations: {problem.Message}");
        }
    }

    private static bool HasOtherContents(FileInfo file)
    {
        using var reader = file.OpenText();
        var start = new char[Start.Length];
        return !start.AsSpan(0, reader.ReadBlock(start)).SequenceEqual(Start);
    }
}

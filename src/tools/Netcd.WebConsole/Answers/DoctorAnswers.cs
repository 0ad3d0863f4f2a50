using System.Text.Json.Nodes;
using Netcd.Disk;
using Netcd.Doctor;
using Netcd.Doctor.Results;
using Netcd.Doctor.Stopped;
using Netcd.Live.Observing;
using Netcd.Offline;
using Netcd.Offline.Observing;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Answers;

/// <summary>The verdict of <c>doctor</c>.</summary>
internal static class DoctorAnswers
{
    // An examination sends a few entries through the log, so pages that open together share one.
    private static readonly TimeSpan Age = TimeSpan.FromSeconds(5);

    public static Task OfClusterAsync(Question question, ClusterSource source) => source.Answers.SendAsync(
        question,
        Age,
        async () =>
        {
            var options = new ObserverOptions { Environment = source.Environment, Metrics = source.Metrics };
            var seen = await ClusterObserver.ObserveAsync(source.Options, options, question.Cancellation);
            var line = new ShellLine("doctor").Flag("--accept", string.Join(',', source.Accepted));
            return (Json(ClusterDoctor.Judge(seen, source.Commands, source.Accepted)), source.Command(line));
        },
        source.Examinations);

    // The files cannot change while the console has them open.
    public static Task OfMemberAsync(Question question, FileSource source) => source.Answers.SendAsync(
        question,
        TimeSpan.MaxValue,
        async () =>
        {
            if (!source.IsMember)
            {
                throw RefusalException.Missing("doctor judges clusters and stopped members");
            }

            var seen = await Task.Factory.StartNew(
                () => DirectoryObserver.Observe(new OfflineTools(RealDisk.Instance), source.Name, source.WalDirectory),
                question.Cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            var line = new ShellLine("etcdutl doctor").Flag("--data-dir", source.Name);
            return (Json(DirectoryDoctor.Judge(seen)), line.Flag("--wal-dir", source.WalDirectory).Text());
        },
        source.Examinations);

    private static JsonObject Json(Diagnosis diagnosis) => new()
    {
        ["status"] = diagnosis.Findings.Count == 0 ? "healthy" : NameOf(diagnosis.Severity),
        ["verdict"] = diagnosis.Verdict,
        ["findings"] = Question.List(diagnosis.Findings.Concat(diagnosis.Notes), static finding => new JsonObject
        {
            ["rule"] = finding.Rule,
            ["severity"] = NameOf(finding.Severity),
            ["summary"] = finding.Summary,
            ["evidence"] = Question.List(finding.Evidence),
            ["consequence"] = finding.Consequence,
            ["next"] = Question.List(
                finding.Next, static step => new JsonObject { ["text"] = step.Text, ["command"] = step.Command }),
        }),
        ["notChecked"] = Question.List(diagnosis.Skipped.Select(static one => $"{one.Subject}: {one.Reason}")),
    };

    private static string NameOf(Severity severity) => $"{severity}".ToLowerInvariant();
}

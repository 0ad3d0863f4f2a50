using System.Text.Json;
using Netcd.CommandLine.Output;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;
using Netcd.Live.Reclaiming;

namespace Netcd.Ctl.Commands.Reclaim;

/// <summary>Writes the plan and its result as one record. What is unknown is null.</summary>
internal static class ReclaimJson
{
    public static void Write(GoJsonWriter json, ReclaimPlan plan, ReclaimResult? result, IReadOnlyList<Remedy> next)
    {
        json.Name("status").String(result switch
        {
            null => "planned",
            { Obstacle: null } => plan.HasSteps ? "done" : "nothing-to-do",
            _ => plan.HasSteps ? "incomplete" : "refused",
        });
        json.Name("revision").Number(plan.Cluster.Revision).Name("cause").String(Word(plan.Cause.ToString()));
        Write(json, plan.Cluster);
        Object(json, "contents", plan.Contents, contents => Write(json, contents));
        Object(json, "plan", plan.HasSteps ? plan : null, _ =>
        {
            Number(json, "compactAt", plan.CompactAt > 0 ? plan.CompactAt : null);
            json.List("defragment", plan.Defragments, member => json.String(member.Name));
            json.Name("disarm").Bool(plan.Disarms);
            json.List("erase", plan.Erases, member => json.String(member.Name));
            json.List("costs", PlanText.Costs(plan), cost => json.String(cost));
        });
        Object(json, "result", plan.HasSteps ? result : null, done =>
        {
            Number(json, "compactedAt", done.CompactedAt > 0 ? done.CompactedAt : null);
            json.List("defragmented", done.Defragmented, member => json.String(member.Name));
            json.Name("disarmed").Bool(done.HasDisarmed);
            json.List("erased", done.Erased, member => json.String(member.Name));
            Write(json, done.Cluster);
        });
        Object(json, "obstacle", result is null ? plan.Obstacle : result.Obstacle, obstacle =>
            json.Name("kind").String(Word(obstacle.Kind.ToString())).Name("text").String(obstacle.Text));
        json.List("next", next, step =>
        {
            json.BeginObject().Name("text").String(step.Text);
            Text(json, "command", step.Command).EndObject();
        });
    }

    private static void Write(GoJsonWriter json, ClusterSpace cluster)
    {
        json.List("noSpaceAlarms", cluster.NoSpaceAlarms, id => json.String($"{id:x}"));
        json.List("members", cluster.Members, member =>
        {
            var isKnown = member.Failure is null;
            json.BeginObject().Name("id").String($"{member.Id:x}").Name("name").String(member.Name)
                .Name("endpoint").String(EndpointText.WithoutCredentials(member.Endpoint))
                .Name("role").String(PlanText.RoleOf(member));
            Number(json, "fileBytes", isKnown ? member.FileBytes : null);
            Number(json, "freeBytes", isKnown ? member.FreeBytes : null);
            Number(json, "quotaBytes", member.QuotaBytes != 0 ? member.QuotaBytes : null);
            Text(json, "failure", member.Failure).EndObject();
        });
    }

    private static void Write(GoJsonWriter json, StoreContents contents)
    {
        json.Name("compactRevision").Number(contents.CompactRevision).Name("allKeysRead").Bool(contents.HasAllKeys)
            .Name("keys").Number(contents.Keys).Name("liveBytes").Number(contents.LiveBytes);
        Number(json, "oldRevisions", contents.OldRevisions);
        Number(json, "oldBytes", contents.OldBytes);
        json.List("folders", contents.Folders, folder =>
        {
            json.BeginObject().Name("prefix").String(folder.Prefix.Span).Name("keys").Number(folder.Keys)
                .Name("bytes").Number(folder.Bytes);
            Number(json, "oldBytes", folder.OldBytes).EndObject();
        });
        json.List("mostRewritten", contents.Rewritten, key => json.BeginObject().Name("key").String(key.Key.Span)
            .Name("writes").Number(key.Writes).Name("valueBytes").Number(key.ValueBytes).EndObject());
        Text(json, "notRead", contents.Gap);
    }

    private static string Word(string name) => JsonNamingPolicy.KebabCaseLower.ConvertName(name);

    private static GoJsonWriter Number(GoJsonWriter json, string name, long? value) =>
        value is { } number ? json.Name(name).Number(number) : json.Name(name).Null();

    private static GoJsonWriter Text(GoJsonWriter json, string name, string? value) =>
        value is null ? json.Name(name).Null() : json.Name(name).String(value);

    private static void Object<T>(GoJsonWriter json, string name, T? value, Action<T> write)
        where T : class
    {
        if (value is null)
        {
            json.Name(name).Null();
            return;
        }

        json.Name(name).BeginObject();
        write(value);
        json.EndObject();
    }
}

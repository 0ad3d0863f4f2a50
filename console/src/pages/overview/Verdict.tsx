import type { Query } from "../../api.ts";
import { clock, plural } from "../../format.ts";
import { Command } from "../../parts/Command.tsx";
import { ReloadButton } from "../../parts/Controls.tsx";
import { Icon } from "../../parts/Icon.tsx";
import { Problem } from "../../parts/Status.tsx";

interface Finding {
  rule: string;
  severity: "note" | "warning" | "critical";
  summary: string;
  evidence: string[];
  consequence: string;
  next: { text: string; command: string | null }[];
}

export interface Diagnosis {
  status: "healthy" | "warning" | "critical";
  verdict: string;
  findings: Finding[];
  notChecked: string[];
  readAt: number;
}

const tones = { healthy: "good", note: "", warning: "warn", critical: "bad" };
const titles = { healthy: "Healthy", warning: "Needs attention", critical: "Critical" };

export function Verdict({ query }: { query: Query<Diagnosis> }) {
  const { data, error } = query;
  if (error) return <Problem error={error} retry={query.reload} />;
  return (
    <section class="card" aria-label="Verdict">
      <div class={`verdict ${data ? tones[data.status] : ""}`}>
        <span class="mark">
          {data ? <Icon name={data.status === "healthy" ? "check" : "alert"} /> : <span class="spinner" />}
        </span>
        <div class="grow" role="status">
          <h2>{data ? titles[data.status] : "Examining…"}</h2>
          <p>{data?.verdict ?? "The doctor needs a few seconds."}</p>
        </div>
        {data && (
          <span class="inline">
            {query.isLoading ? (
              <span class="spinner" />
            ) : (
              <span class="muted wide-only">as of {clock(data.readAt)}</span>
            )}
            <ReloadButton reload={query.reload} label="Examine again" />
          </span>
        )}
      </div>
      {data?.findings.map((finding, index) => (
        <details
          key={`${finding.rule} ${finding.severity} ${index}`}
          class="finding"
          open={index === 0 && finding.severity !== "note"}
        >
          <summary>
            <span class={`badge ${tones[finding.severity]}`}>{finding.severity}</span> {finding.summary}
          </summary>
          <dl>
            <dt>Evidence</dt>
            <dd>
              {finding.evidence.map((line) => (
                <p key={line}>{line}</p>
              ))}
            </dd>
            <dt>Consequence</dt>
            <dd>{finding.consequence}</dd>
            {finding.next.length > 0 && <dt>Next</dt>}
            {finding.next.map((step) => (
              <dd key={step.text}>
                <p>{step.text}</p>
                <Command text={step.command} />
              </dd>
            ))}
          </dl>
        </details>
      ))}
      {data && data.notChecked.length > 0 && (
        <details class="finding">
          <summary class="muted">{plural(data.notChecked.length, "thing")} could not be checked</summary>
          <ul>
            {data.notChecked.map((line) => (
              <li key={line}>{line}</li>
            ))}
          </ul>
        </details>
      )}
      <Command text={data?.command} />
    </section>
  );
}

import { useState } from "preact/hooks";
import { usePost, useQuery } from "../../api.ts";
import { count, plural } from "../../format.ts";
import { Card, Table } from "../../parts/Cards.tsx";
import { Command } from "../../parts/Command.tsx";
import { Empty, Loaded, Loading, Notice, Problem } from "../../parts/Status.tsx";
import type { Parameters, Route } from "../../router.ts";
import { useSource } from "../../source.ts";
import { SubjectForm, subjectOf } from "./SubjectForm.tsx";

/** A file's console has no cluster to compare with, so its answer is only the command. */
interface Plan {
  rows?: [name: string, action: string, notes: string][];
  hasMore: boolean;
  found: number;
  notes: string[];
  /** The digest that the write must repeat. */
  plan: string;
  readAt?: undefined;
}

type Written = Plan & { restored: number; skipped: number };

export function BringBack({ query }: { query: Route["query"] }) {
  const given = subjectOf(query);
  const [round, setRound] = useState(0);
  return (
    <>
      <SubjectForm
        query={query}
        subjects={["key", "prefix", "namespace"]}
        usualRevision={() => "before the deletion"}
        submitted={() => setRound(round + 1)}
      />
      {given ? (
        <DryRun
          key={round}
          parameters={{ [given]: query[given], rev: query.rev }}
          noun={given === "namespace" ? "object" : "key"}
          again={() => setRound(round + 1)}
        />
      ) : (
        <div class="card grow">
          <Empty title="Bring back what was deleted">
            A dry run shows what would be written. A key that exists is never overwritten.
          </Empty>
        </div>
      )}
    </>
  );
}

function DryRun({ parameters, noun, again }: { parameters: Parameters; noun: string; again: () => void }) {
  const { canWrite } = useSource();
  const query = useQuery<Plan>("restore-plan", parameters);
  const outcome = usePost<Written>("restore");
  if (outcome.isSent) {
    const { answer, error } = outcome;
    return (
      <Card title="Result" class="grow">
        {error ? (
          <Problem error={error} retry={again} />
        ) : !answer ? (
          <Loading text="Writing" progress={outcome.progress} />
        ) : (
          <>
            <Notice tone={answer.restored === answer.found ? "good" : "warn"}>
              <p role="alert">
                <strong>
                  Restored {count(answer.restored)} of {plural(answer.found, noun)}.
                </strong>
                {answer.skipped > 0 &&
                  ` Written by others in the meantime, and left as they are: ${count(answer.skipped)}.`}
              </p>
            </Notice>
            <Steps plan={answer} />
            <Command text={answer.command} />
          </>
        )}
      </Card>
    );
  }
  const plan = query.data;
  const button = canWrite && plan && plan.found > 0 && (
    <button class="primary" onClick={() => outcome.send({ ...parameters, plan: plan.plan })}>
      Restore {plural(plan.found, noun)}
    </button>
  );
  return (
    <Card title="Dry run" query={query} tools={button} class="grow">
      <Loaded query={query}>
        {(data) =>
          !data.rows ? (
            <Empty title="This console has no cluster to write to">
              Run the command below, or start <code>etcdctl console</code> with <code>--from</code>.
            </Empty>
          ) : (
            <>
              <Notice>
                <p>
                  <strong>
                    {data.found > 0 ? `${plural(data.found, noun)} can be restored.` : "There is nothing to restore."}
                  </strong>{" "}
                  {data.found > 0 ? "Nothing was written." : "What was asked for exists, or it is not in this history."}
                  {data.found > 0 && !canWrite && (
                    <>
                      {" "}
                      The console only reads: start it with <code>--allow-write</code>, or add <code>--yes</code> to the
                      command.
                    </>
                  )}
                </p>
              </Notice>
              <Steps plan={data} />
            </>
          )
        }
      </Loaded>
    </Card>
  );
}

const tones: Partial<Record<string, string>> = { restore: "good", refuse: "bad" };

function Steps({ plan: { rows = [], notes, hasMore } }: { plan: Plan }) {
  return (
    <>
      {notes.length > 0 && (
        <div class="remarks" tabIndex={0}>
          <Notice tone="warn">
            {notes.map((note, index) => (
              <p key={index}>{note}</p>
            ))}
          </Notice>
        </div>
      )}
      {rows.length > 0 && (
        <Table
          label="Steps"
          heads={["Action", "~Name", "~Notes"]}
          rows={rows.map(([name, action, text]) => [
            <span class={`badge ${tones[action] ?? ""}`}>{action}</span>,
            name,
            text,
          ])}
        />
      )}
      {hasMore && <Notice>These are the first {count(rows.length)}. The command lists all.</Notice>}
    </>
  );
}

import { useState } from "preact/hooks";
import { apiUrl, ask, useQuery, type Answer, type Failure } from "../../api.ts";
import { count, plural } from "../../format.ts";
import { Card, Table } from "../../parts/Cards.tsx";
import { Command } from "../../parts/Command.tsx";
import { Empty, Loaded, Loading, Notice, Problem } from "../../parts/Status.tsx";
import { here, navigate, type Parameters, type Route } from "../../router.ts";
import { useSource } from "../../source.ts";
import { keyName, typedKey } from "../../text.ts";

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

type Written = Plan & Answer & { restored: number; skipped: number };

const subjects = { key: "One key", prefix: "All keys with a prefix", namespace: "A namespace of Kubernetes" };
const examples = { key: "/app/config", prefix: "/app/", namespace: "shop" };

type Subject = keyof typeof subjects;

export function BringBack({ query }: { query: Route["query"] }) {
  const given = (["namespace", "prefix", "key"] as const).find((name) => query[name]);
  const [subject, setSubject] = useState<Subject>(given ?? "key");
  const key = query.prefix ?? query.key ?? "";
  const [name, setName] = useState(given === "namespace" ? (query.namespace ?? "") : keyName(key));
  const [revision, setRevision] = useState(query.rev ?? "");
  const [round, setRound] = useState(0);
  // The revision came with the earlier subject, and would hide what was written after it.
  const choose = (other: Subject) => {
    setSubject(other);
    setRevision("");
  };
  const submit = (event: Event) => {
    event.preventDefault();
    // Escapes such as \n are ambiguous, so a name that was not edited keeps its bytes.
    const value = subject === "namespace" ? name.trim() : name === keyName(key) ? key : typedKey(name);
    navigate(here({ key: null, prefix: null, namespace: null, [subject]: value, rev: revision }));
    setRound(round + 1);
  };
  return (
    <>
      <form class="card restore" onSubmit={submit}>
        <label class="field">
          What
          <select value={subject} onChange={(event) => choose(event.currentTarget.value as Subject)}>
            {Object.entries(subjects).map(([value, title]) => (
              <option key={value} value={value}>
                {title}
              </option>
            ))}
          </select>
        </label>
        <label class="field wide">
          {subject === "key" ? "Key" : subject === "prefix" ? "Prefix" : "Namespace"}
          <input
            required
            value={name}
            placeholder={examples[subject]}
            spellcheck={false}
            autocapitalize="off"
            onInput={(event) => setName(event.currentTarget.value)}
          />
        </label>
        <label class="field">
          As of revision
          <input
            type="number"
            min={1}
            value={revision}
            placeholder="before the deletion"
            onInput={(event) => setRevision(event.currentTarget.value)}
          />
        </label>
        <button class={given ? "" : "primary"}>Dry run</button>
      </form>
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
  const [outcome, setOutcome] = useState<{ answer?: Written; error?: Failure } | null>(null);
  const write = (plan: string) => {
    setOutcome({});
    const url = apiUrl("restore", { ...parameters, plan });
    void ask<Written>(
      url,
      new AbortController().signal,
      (line) => (line.answer ?? line.error) && setOutcome(line),
      "POST",
    );
  };
  if (outcome) {
    const { answer, error } = outcome;
    return (
      <Card title="Result" class="grow">
        {error ? (
          <Problem error={error} retry={again} />
        ) : !answer ? (
          <Loading text="Writing" />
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
    <button class="primary" onClick={() => write(plan.plan)}>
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

import { useState } from "preact/hooks";
import { usePost, useQuery } from "../../api.ts";
import { count, plural } from "../../format.ts";
import { Card } from "../../parts/Cards.tsx";
import { RevealBar } from "../../parts/Controls.tsx";
import { Difference } from "../../parts/Difference.tsx";
import { Empty, Loaded, Loading, Notice, Problem } from "../../parts/Status.tsx";
import type { Parameters, Route } from "../../router.ts";
import { useSource } from "../../source.ts";
import { keyName } from "../../text.ts";
import { SubjectForm, subjectOf } from "./SubjectForm.tsx";

interface Row {
  key: string;
  /** Names the key, and what would be written to it. */
  id: string;
  action: "revert" | "restore" | "delete" | "keep" | "refuse" | "conflict";
  notes: string;
  lines: string[];
  moreLines: number;
}

/** A file's console has no cluster to compare with, so its answer is only the command. */
interface Plan {
  rows?: Row[];
  /** The revision whose values are wanted. */
  rev: number;
  /** The revision of the cluster that the rows show. A key that changes after it is not written. */
  shown: number;
  hasMore: boolean;
  isSecret: boolean;
  notes: string[];
  readAt?: undefined;
}

type Written = Plan & { written: number; selected: number };

const tones = { revert: "info", restore: "good", delete: "bad", keep: "", refuse: "bad", conflict: "warn" };

const isWritable = ({ action }: Row) => ["revert", "restore", "delete"].includes(action);

export function Revert({ query }: { query: Route["query"] }) {
  const given = subjectOf(query);
  const [round, setRound] = useState(0);
  const again = () => setRound(round + 1);
  return (
    <>
      <SubjectForm
        query={query}
        subjects={["key", "prefix"]}
        usualRevision={(one) => (query.backup ? "the backup's end" : one === "key" ? "before its last change" : null)}
        submitted={again}
      />
      {given ? (
        <DryRun key={round} parameters={{ [given]: query[given], rev: query.rev }} again={again} />
      ) : (
        <div class="card grow">
          <Empty title="Undo changes">A dry run shows how the keys would get their earlier values back.</Empty>
        </div>
      )}
    </>
  );
}

function DryRun({ parameters, again }: { parameters: Parameters; again: () => void }) {
  const { canWrite } = useSource();
  const [isRevealed, setRevealed] = useState(false);
  const query = useQuery<Plan>("revert-plan", { ...parameters, reveal: isRevealed });
  const [choices, setChoices] = useState(new Map<string, boolean>());
  const outcome = usePost<Written>("revert");
  if (outcome.isSent) return <Result {...outcome} again={again} />;

  const plan = query.data;
  const rows = plan?.rows?.filter(isWritable) ?? [];
  // Deleting a key takes a click of its own.
  const isSelected = (row: Row) => choices.get(row.key) ?? row.action !== "delete";
  const selected = rows.filter(isSelected).map(({ id }) => id);
  const chooseAll = (choice: boolean) => setChoices(new Map(rows.map(({ key }) => [key, choice])));
  const tools = canWrite && plan && rows.length > 0 && (
    <>
      {rows.length > 1 && (
        <button onClick={() => chooseAll(selected.length === 0)}>Select {selected.length > 0 ? "none" : "all"}</button>
      )}
      <button
        class="primary"
        disabled={selected.length === 0}
        onClick={() => outcome.send({ ...parameters, rev: plan.rev, shown: plan.shown }, selected.join("\n"))}
      >
        Revert {plural(selected.length, "key")}
      </button>
    </>
  );
  const choice = {
    isSelected,
    set: (row: Row, isChecked: boolean) => setChoices(new Map([...choices, [row.key, isChecked]])),
  };
  return (
    <Card title="Dry run" query={query} tools={tools} class="grow">
      <div class="body scroll" tabIndex={0} role="group" aria-label="Steps">
        <Loaded query={query}>
          {(data) =>
            !data.rows ? (
              <Empty title="This console has no cluster to write to">
                Run the command below, or start <code>etcdctl console</code> with <code>--from</code>.
              </Empty>
            ) : (
              <>
                <Summary plan={data} keys={rows.length} canWrite={canWrite} />
                {data.isSecret && <RevealBar isRevealed={isRevealed} set={setRevealed} />}
                <Steps plan={data} choice={canWrite ? choice : undefined} />
                {data.hasMore && <Notice>More keys differ. Choose a longer prefix, or run the command.</Notice>}
              </>
            )
          }
        </Loaded>
      </div>
    </Card>
  );
}

function Summary({ plan, keys, canWrite }: { plan: Plan; keys: number; canWrite: boolean }) {
  return (
    <Notice>
      <p>
        <strong>
          {keys > 0 ? `${plural(keys, "key")} can be reverted` : "No key can be reverted"} to revision {plan.rev}.
        </strong>{" "}
        {keys > 0 ? "Nothing was written." : plan.rows?.length === 0 && plan.notes.length === 0 && "None differs."}
        {keys > 0 && !canWrite && (
          <>
            {" "}
            The console only reads: start it with <code>--allow-write</code>, or run the command.
          </>
        )}
      </p>
    </Notice>
  );
}

function Result({ answer, error, progress, again }: ReturnType<typeof usePost<Written>> & { again: () => void }) {
  return (
    <Card title="Result" tools={answer && <button onClick={again}>Dry run again</button>} class="grow">
      <div class="body scroll" tabIndex={0} role="group" aria-label="Steps">
        {error ? (
          <Problem error={error} retry={again} />
        ) : !answer ? (
          <Loading text="Writing" progress={progress} />
        ) : (
          <>
            <Notice tone={answer.written === answer.selected ? "good" : "warn"}>
              <p role="alert">
                <strong>
                  Reverted {count(answer.written)} of {plural(answer.selected, "key")}.
                </strong>{" "}
                The state before is at revision {answer.shown}.
              </p>
            </Notice>
            <Steps plan={answer} />
          </>
        )}
      </div>
    </Card>
  );
}

interface Choice {
  isSelected: (row: Row) => boolean;
  set: (row: Row, isChecked: boolean) => void;
}

function Steps({ plan: { rows = [], notes }, choice }: { plan: Plan; choice?: Choice }) {
  return (
    <>
      {notes.length > 0 && (
        <Notice tone="warn">
          {notes.map((note, index) => (
            <p key={index}>{note}</p>
          ))}
        </Notice>
      )}
      <ul class="reverts">
        {rows.map((row) => (
          <li key={row.key}>
            <label>
              {choice && (
                <input
                  type="checkbox"
                  disabled={!isWritable(row)}
                  checked={isWritable(row) && choice.isSelected(row)}
                  onChange={(event) => choice.set(row, event.currentTarget.checked)}
                />
              )}
              <span class={`badge ${tones[row.action]}`}>{row.action}</span>
              <span class="mono grow">{keyName(row.key.slice(0, 1000))}</span>
            </label>
            {row.notes && <span class="muted">{row.notes}</span>}
            <Difference lines={row.lines} moreLines={row.moreLines} />
          </li>
        ))}
      </ul>
    </>
  );
}

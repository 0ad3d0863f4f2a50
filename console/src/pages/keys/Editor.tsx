import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { apiUrl, ask, usePost, useQuery, type Failure } from "../../api.ts";
import { RevealBar, type Secrecy } from "../../parts/Controls.tsx";
import { SidesTable, type SidesAnswer } from "../../parts/Sides.tsx";
import { Loaded, Loading, Notice, Problem } from "../../parts/Status.tsx";
import { typedKey } from "../../text.ts";

/** One write of a key. */
interface Change {
  key: string;
  /** The revision of the value that the user has seen; 0 for a new key. */
  seen: number;
  /** Null for a deletion. */
  text: string | null;
}

interface Ends {
  /** The URL that leaves without a write. */
  back: string;
  done: (key: string) => void;
}

interface Draft {
  seen: number;
  text: string;
}

/** Texts that are neither saved nor given up, by key. That of a new key has the empty name. */
const drafts = new Map<string, Draft>();
addEventListener("beforeunload", (event) => drafts.size > 0 && event.preventDefault());

export function NewKey({ folder, ...ends }: { folder: string } & Ends) {
  const [name, setName] = useState(folder);
  const [isRevealed, set] = useState(false);
  return (
    <>
      <div class="bar">
        <h2>New key</h2>
      </div>
      <div class="body scroll">
        <label class="field">
          Key
          <input
            value={name}
            spellcheck={false}
            autocapitalize="off"
            onInput={(event) => setName(event.currentTarget.value)}
          />
        </label>
        <Form
          name=""
          path={typedKey(name)}
          start={{ seen: 0, text: drafts.get("")?.text ?? "" }}
          secret={{ isRevealed, set }}
          {...ends}
        />
      </div>
    </>
  );
}

export function EditKey({ path, secret, ...ends }: { path: string; secret: Secrecy } & Ends) {
  const [start, setStart] = useState<Draft | null>(null);
  const draft = useQuery<{ seen: number; content: string | null }>(
    "draft",
    start ? null : { key: path, reveal: secret.isRevealed },
  );
  const { seen = 0, content = null } = draft.data ?? {};
  useEffect(() => {
    if (content !== null) setStart(drafts.get(path) ?? { seen, text: content });
  }, [path, seen, content]);
  // The key may have been deleted, but the text is still wanted.
  useEffect(() => {
    if (draft.error?.kind === "missing") setStart(drafts.get(path) ?? null);
  }, [path, draft.error]);
  return (
    <div class="body scroll">
      {start ? (
        <Form name={path} path={path} start={start} secret={secret} {...ends} />
      ) : (
        <Loaded query={draft}>{() => content === null && <RevealBar {...secret} />}</Loaded>
      )}
    </div>
  );
}

export function DeleteKey({ path, secret, back, done }: { path: string; secret: Secrecy } & Ends) {
  const stamp = useQuery<{ modRevision: number }>("stamp", { key: path });
  return (
    <div class="body scroll">
      <Loaded query={stamp}>
        {({ modRevision }) => (
          <Review
            key={modRevision}
            change={{ key: path, seen: modRevision, text: null }}
            secret={secret}
            rebase={stamp.reload}
            done={done}
          >
            <a class="button" href={back}>
              Cancel
            </a>
          </Review>
        )}
      </Loaded>
    </div>
  );
}

interface FormProps extends Ends {
  /** The name of the draft. */
  name: string;
  path: string;
  start: Draft;
  secret: Secrecy;
}

/** The text stays through the review, through any failure, and while the user looks at other views. */
function Form({ name, path, start, secret, back, done }: FormProps) {
  const [text, setText] = useState(start.text);
  const [base, setBase] = useState({ path, seen: start.seen });
  const [reviewed, setReviewed] = useState<string | null>(null);
  const [failure, setFailure] = useState<Failure | undefined>();
  const seen = base.path === path ? base.seen : 0;
  const type = (typed: string) => {
    setText(typed);
    drafts.set(name, { seen, text: typed });
  };
  const finish = (key: string) => {
    drafts.delete(name);
    done(key);
  };
  const rebase = () =>
    void ask<{ modRevision: number }>(apiUrl("stamp", { key: path }), AbortSignal.timeout(60_000), (line) => {
      setFailure(line.error);
      if (line.answer) setBase({ path, seen: line.answer.modRevision });
    });
  return reviewed === path ? (
    <>
      {failure && <Problem error={failure} />}
      <Review key={seen} change={{ key: path, seen, text }} secret={secret} rebase={rebase} done={finish}>
        <button onClick={() => setReviewed(null)}>Back to the editor</button>
      </Review>
    </>
  ) : (
    <>
      <textarea
        class="editor"
        aria-label="New value"
        spellcheck={false}
        autocapitalize="off"
        value={text}
        onInput={(event) => type(event.currentTarget.value)}
      />
      <div class="actions">
        <button class="primary" disabled={!path} onClick={() => setReviewed(path)}>
          Show the difference
        </button>
        <a class="button" href={back} onClick={() => drafts.delete(name)}>
          Cancel
        </a>
      </div>
    </>
  );
}

interface ReviewProps {
  change: Change;
  secret: Secrecy;
  /** Lets the change start from the key's present value. */
  rebase: () => void;
  done: (key: string) => void;
  children: ComponentChildren;
}

function Review({ change: { key, seen, text }, secret, rebase, done, children }: ReviewProps) {
  const plan = usePost<SidesAnswer & { plan: string; isSame: boolean; note: string | null }>("edit-plan");
  const write = usePost<object>("edit");
  const parameters = { key, seen, delete: text === null };
  // eslint-disable-next-line hooks/exhaustive-deps -- Another change gets another review.
  useEffect(() => plan.send({ ...parameters, reveal: secret.isRevealed }, text ?? ""), [secret.isRevealed]);
  useEffect(() => {
    if (write.answer) done(key);
    // eslint-disable-next-line hooks/exhaustive-deps -- It is done once.
  }, [write.answer]);
  const error = write.error ?? plan.error;
  const shown = error ? undefined : plan.answer;
  return (
    <>
      {error ? <Problem error={error} /> : !shown && <Loading />}
      {shown?.note && <Notice tone="warn">{shown.note}</Notice>}
      {shown && <SidesTable answer={shown} titles={["Now", "After the change"]} secret={secret} />}
      <div class="actions">
        {error?.kind === "conflict" && <button onClick={rebase}>Compare with the present value</button>}
        {shown && (
          <button
            class="primary"
            disabled={shown.isSame || write.isSent}
            onClick={() => write.send({ ...parameters, plan: shown.plan }, text ?? "")}
          >
            {text === null ? "Delete the key" : seen === 0 ? "Create the key" : "Save"}
          </button>
        )}
        {children}
      </div>
    </>
  );
}

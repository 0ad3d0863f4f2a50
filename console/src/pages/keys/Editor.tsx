import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { apiUrl, ask, usePost, useQuery, type Failure } from "../../api.ts";
import { RevealBar, type Secrecy } from "../../parts/Controls.tsx";
import { SidesTable, type SidesAnswer } from "../../parts/Sides.tsx";
import { Loaded, Loading, Notice, Problem } from "../../parts/Status.tsx";
import { keyName, typedKey } from "../../text.ts";
import { TextEditor } from "./editor/TextEditor.tsx";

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

/** The name that was typed for a new key. It counts while that has a draft. */
let newName: string | null = null;

/** Texts that are neither saved nor given up, by key. That of a new key has the empty name. */
const drafts = new Map<string, Draft>();
addEventListener("beforeunload", (event) => drafts.size > 0 && event.preventDefault());

export function NewKey({ folder, ...ends }: { folder: string } & Ends) {
  const [name, setName] = useState(drafts.has("") ? (newName ?? folder) : folder);
  useEffect(() => {
    newName = name;
  }, [name]);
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
  const [note, setNote] = useState<string | null>(null);
  const draft = useQuery<{ seen: number; content: string | null; note?: string | null }>(
    "draft",
    start ? null : { key: path, reveal: secret.isRevealed },
  );
  const { seen = 0, content = null, note: advice = null } = draft.data ?? {};
  useEffect(() => {
    if (content === null) return;
    setStart(drafts.get(path) ?? { seen, text: content });
    setNote(advice);
  }, [path, seen, content, advice]);
  // The key may be gone or have no text any more, but the user's text is still wanted.
  useEffect(() => {
    if (draft.error) setStart(drafts.get(path) ?? null);
  }, [path, draft.error]);
  return (
    <div class="body scroll">
      {start ? (
        <Form name={path} path={path} start={start} note={note} secret={secret} {...ends} />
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
  /** Advice to show above the editor. */
  note?: string | null;
  secret: Secrecy;
}

/** The text stays through the review, through any failure, and while the user looks at other views. */
function Form({ name, path, start, note, secret, back, done }: FormProps) {
  const [text, setText] = useState(start.text);
  const [base, setBase] = useState({ path, seen: start.seen });
  const [reviewed, setReviewed] = useState<string | null>(null);
  const [failure, setFailure] = useState<Failure | undefined>();
  const [refused, setRefused] = useState<{ path: string; message: string } | null>(null);
  const seen = base.path === path ? base.seen : 0;
  const type = (typed: string) => {
    setText(typed);
    setRefused(null);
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
  const review = () => {
    setRefused(null);
    setReviewed(path);
  };
  const refuse = (message: string) => {
    setRefused({ path, message });
    setReviewed(null);
  };
  const isReviewed = reviewed === path;
  return (
    <>
      {note && !isReviewed && <Notice>{note}</Notice>}
      <TextEditor
        text={text}
        type={type}
        refusal={refused?.path === path ? refused.message : null}
        isHidden={isReviewed}
      />
      {isReviewed && failure && <Problem error={failure} />}
      {isReviewed ? (
        <Review
          key={seen}
          change={{ key: path, seen, text }}
          secret={secret}
          rebase={rebase}
          refuse={refuse}
          done={finish}
        >
          <button onClick={() => setReviewed(null)}>Back to the editor</button>
        </Review>
      ) : (
        <div class="actions">
          <button class="primary" disabled={!path} onClick={review}>
            Show the difference
          </button>
          <a class="button" href={back} onClick={() => drafts.delete(name)}>
            Cancel
          </a>
        </div>
      )}
    </>
  );
}

interface Plan extends SidesAnswer {
  plan: string;
  isSame: boolean;
  note: string | null;
  notes?: string[];
}

interface ReviewProps {
  change: Change;
  secret: Secrecy;
  /** Lets the change start from the key's present value. */
  rebase: () => void;
  /** Is called if the server does not accept the text. */
  refuse?: (message: string) => void;
  done: (key: string) => void;
  children: ComponentChildren;
}

function Review({ change: { key, seen, text }, secret, rebase, refuse, done, children }: ReviewProps) {
  const plan = usePost<Plan>("edit-plan");
  const write = usePost<object>("edit");
  const parameters = { key, seen, delete: text === null };
  // eslint-disable-next-line hooks/exhaustive-deps -- Another change gets another review.
  useEffect(() => plan.send({ ...parameters, reveal: secret.isRevealed }, text ?? ""), [secret.isRevealed]);
  useEffect(() => {
    if (write.answer) done(key);
    // eslint-disable-next-line hooks/exhaustive-deps -- It is done once.
  }, [write.answer]);
  useLayoutEffect(() => {
    if (plan.error?.kind === "invalid" || plan.error?.kind === "store") refuse?.(plan.error.message);
  }, [plan.error, refuse]);
  // The button that opened the review of a text is gone, and with it the focus.
  const frame = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (text !== null) frame.current?.focus({ preventScroll: true });
  }, [text]);
  const error = write.error ?? plan.error;
  const shown = error ? undefined : plan.answer;
  return (
    <div ref={frame} class="review" role="group" aria-label="The difference" tabIndex={-1}>
      {error ? <Problem error={error} /> : !shown && <Loading />}
      {shown && text === null && (
        <Notice tone="bad">
          <strong>This deletes the key and its value</strong>
          <code>{keyName(key)}</code>
          <p>The console deletes no other key. The history can undo this until the next compaction.</p>
        </Notice>
      )}
      {[shown?.note, ...(shown?.notes ?? [])].filter(Boolean).map((note) => (
        <Notice key={note} tone="warn">
          {note}
        </Notice>
      ))}
      {shown && <SidesTable answer={shown} titles={["Now", "After the change"]} secret={secret} />}
      <div class="actions">
        {error?.kind === "conflict" && <button onClick={rebase}>Compare with the present value</button>}
        {shown && (
          <button
            class={text === null ? "primary danger" : "primary"}
            disabled={shown.isSame || write.isSent}
            onClick={() => write.send({ ...parameters, plan: shown.plan }, text ?? "")}
          >
            {text === null ? "Delete the key" : seen === 0 ? "Create the key" : "Save"}
          </button>
        )}
        {children}
      </div>
    </div>
  );
}

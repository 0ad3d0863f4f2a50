import { useState } from "preact/hooks";
import { here, navigate, type Route } from "../../router.ts";
import { keyName, typedKey } from "../../text.ts";

const titles = { key: "One key", prefix: "All keys with a prefix", namespace: "A namespace of Kubernetes" };
const examples = { key: "/app/config", prefix: "/app/", namespace: "shop" };

export type Subject = keyof typeof titles;

/** The subject that the URL names. */
export const subjectOf = (query: Route["query"]): Subject | undefined =>
  (["namespace", "prefix", "key"] as const).find((name) => query[name]);

interface Props {
  query: Route["query"];
  subjects: Subject[];
  /** What an empty revision means for a subject; null if it needs one. */
  usualRevision: (subject: Subject) => string | null;
  submitted: () => void;
}

/** Chooses the keys and the revision of a dry run, and puts them into the URL. */
export function SubjectForm({ query, subjects, usualRevision, submitted }: Props) {
  const given = subjectOf(query);
  const [subject, setSubject] = useState<Subject>(given ?? "key");
  const key = query.prefix ?? query.key ?? "";
  const [name, setName] = useState(given === "namespace" ? (query.namespace ?? "") : keyName(key));
  const [revision, setRevision] = useState(query.rev ?? "");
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
    submitted();
  };
  return (
    <form class="card restore" onSubmit={submit}>
      <label class="field">
        What
        <select value={subject} onChange={(event) => choose(event.currentTarget.value as Subject)}>
          {subjects.map((value) => (
            <option key={value} value={value}>
              {titles[value]}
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
          required={usualRevision(subject) === null}
          value={revision}
          placeholder={usualRevision(subject) ?? ""}
          onInput={(event) => setRevision(event.currentTarget.value)}
        />
      </label>
      <button class={given ? "" : "primary"}>Dry run</button>
    </form>
  );
}

// What a view shows instead of its data, or beside it.
import type { ComponentChildren } from "preact";
import type { Answer, Failure, Query } from "../api.ts";
import { count } from "../format.ts";
import { here, href, navigate } from "../router.ts";
import { typedKey } from "../text.ts";
import { Icon, type IconName } from "./Icon.tsx";

const advice: Partial<Record<string, [title: string, text: string]>> = {
  offline: ["The console does not answer", "Start it again, and open the address that it prints."],
  script: ["A part of the page is missing", "If the console was restarted, open the address that it printed."],
  token: ["This tab has no valid token", ""],
  credentials: [
    "The cluster does not accept the credentials",
    "They may have expired. Start the console again with a valid certificate, password or token.",
  ],
  denied: ["This user may not read that", ""],
  unreachable: ["The cluster does not answer", ""],
  compacted: ["That revision is gone", "A compaction has removed it. A continuous backup keeps every revision."],
  restored: ["The cluster was restored", ""],
  conflict: ["There is a conflict", ""],
  partial: ["The write has ended early", ""],
  missing: ["Not found", ""],
  invalid: ["That is not valid", ""],
};

export const sentence = (text: string): string =>
  /^[a-z]+ /.test(text) ? `${text.charAt(0).toUpperCase()}${text.slice(1)}${/[.?]$/.test(text) ? "" : "."}` : text;

export function Problem({ error, retry }: { error: Failure; retry?: () => void }) {
  const [title, text] = advice[error.kind] ?? ["That did not work", ""];
  return (
    <div class="notice bad" role="alert">
      <Icon name="alert" />
      <div>
        <strong>{title}</strong>
        <p>{sentence(error.message)}</p>
        {text && <p>{text}</p>}
        <div class="actions">
          {error.kind === "compacted" ? (
            <a class="button" href={here({ rev: null, a: null, b: null })} onClick={retry}>
              Show the present
            </a>
          ) : (
            retry && <button onClick={retry}>Try again</button>
          )}
          {error.kind === "unreachable" && location.pathname !== "/" && (
            <a class="button" href={href("")}>
              See why
            </a>
          )}
        </div>
      </div>
    </div>
  );
}

export function Notice(props: { tone?: "warn" | "good" | "bad"; icon?: IconName; children: ComponentChildren }) {
  return (
    <div class={`notice ${props.tone ?? ""}`}>
      <Icon name={props.icon ?? (props.tone === "good" ? "check" : props.tone ? "alert" : "info")} />
      <div>{props.children}</div>
    </div>
  );
}

export function Loading({ progress, text = "Reading" }: { progress?: number; text?: string }) {
  return (
    <p class="loading" role="status">
      <span class="spinner" />
      {text}…{progress !== undefined && <span aria-hidden="true"> {count(progress)} keys so far</span>}
    </p>
  );
}

export function Empty({ title, children }: { title: string; children?: ComponentChildren }) {
  return (
    <div class="empty">
      <strong>{title}</strong>
      {children && <p>{children}</p>}
    </div>
  );
}

/** Shows the data of a query once it is there, and until then its progress or its failure. */
export function Loaded<T>({ query, children }: { query: Query<T>; children: (data: T & Answer) => ComponentChildren }) {
  if (query.error) return <Problem error={query.error} retry={query.reload} />;
  if (!query.data) return <Loading progress={query.progress} />;
  return (
    <>
      {query.warnings.map((warning) => (
        <Notice key={warning} tone="warn">
          {sentence(warning)}
        </Notice>
      ))}
      {children(query.data)}
    </>
  );
}

/** For a user who may not read all keys. */
export function PrefixChoice({ parameter }: { parameter: "root" | "prefix" }) {
  const open = (input: HTMLInputElement) => navigate(here({ [parameter]: typedKey(input.value) }));
  return (
    <Notice>
      <label class="field">
        Enter a prefix that this user may read
        <input placeholder="/app/" onKeyDown={(event) => event.key === "Enter" && open(event.currentTarget)} />
      </label>
    </Notice>
  );
}

// Asks the server. An answer is lines of JSON: see Question.cs in Netcd.WebConsole.
import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import { here, href, navigate, type Parameters } from "./router.ts";
import { visible } from "./text.ts";

export interface Failure {
  kind: string;
  message: string;
}

export interface Answer {
  /** The line for a shell that gives the same answer. */
  command: string | null;
}

export interface Line<T> {
  answer?: T & Answer;
  progress?: number;
  warning?: string;
  error?: Failure;
}

export interface Query<T> {
  data?: T & Answer;
  error?: Failure;
  isLoading: boolean;
  /** The number of keys and changes that the server has read. */
  progress?: number;
  warnings: string[];
  /** Asks again, and not for an answer that the server has kept. */
  reload: () => void;
}

const tokenName = "netcd-token";

/** Moves the token from the address bar to the storage of this origin, so that URLs can be shared. */
export function keepToken(): void {
  const token = new URLSearchParams(location.search).get("token");
  if (token) {
    localStorage.setItem(tokenName, token);
    navigate(here({ token: null }), { replace: true });
  }
}

/** A value's content stays as it is, so that it can be copied. Code.tsx escapes what it shows of it. */
const escapeTexts = (name: string, value: unknown): unknown =>
  typeof value === "string" && name !== "content" ? visible(value) : value;

/** Passes each line on. A failure is a line too. After an abort, nothing is passed on. With a body, it posts. */
export async function ask<T>(url: string, signal: AbortSignal, receive: (line: Line<T>) => void, body?: string) {
  try {
    const headers = { Authorization: `Bearer ${localStorage.getItem(tokenName) ?? ""}` };
    const response = await fetch(url, { method: body === undefined ? "GET" : "POST", body, signal, headers });
    if (!response.body || response.headers.get("Content-Type") !== "application/x-ndjson") {
      const message = response.status === 414 ? "The key is too long for a URL." : `HTTP status ${response.status}`;
      receive({ error: { kind: "invalid", message } });
      return;
    }
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = "", part = await reader.read(); !part.done && !signal.aborted; part = await reader.read()) {
      const lines = part.value.split("\n");
      lines[0] = rest + (lines[0] ?? "");
      rest = lines.pop() ?? "";
      for (const line of lines) receive(JSON.parse(line, escapeTexts) as Line<T>);
    }
  } catch {
    if (!signal.aborted) receive({ error: { kind: "offline", message: "The connection to the console has ended." } });
  }
}

/** While the view's URL has the parameter backup, all questions about data go to the cluster's backup. */
export const apiUrl = (name: string, parameters: Parameters = {}): string =>
  href(`api/${name}`, {
    ...parameters,
    backup: name !== "source" && new URLSearchParams(location.search).has("backup"),
  });

type State<T> = Omit<Query<T>, "reload"> & { url: string | null };

const start = <T>(url: string | null): State<T> => ({ url, isLoading: url !== null, warnings: [] });

/**
 * Asks while the component is shown, and cancels the request when the parameters change. Without parameters (null),
 * it asks nothing. With `every`, it asks again that many milliseconds after each answer while the tab is visible.
 */
export function useQuery<T>(name: string, parameters: Parameters | null = {}, every = 0): Query<T> {
  const url = parameters && apiUrl(name, parameters);
  const [state, setState] = useState(start<T>(url));
  const [round, setRound] = useState(0);
  const isFresh = useRef(false);
  const reload = useCallback(() => {
    isFresh.current = true;
    setRound((last) => last + 1);
  }, []);
  useEffect(() => {
    setState((last) => (last.url === url ? { ...last, isLoading: url !== null, progress: undefined } : start(url)));
    if (url === null) return;
    const abort = new AbortController();
    const warnings: string[] = [];
    const asked = isFresh.current ? `${url}${url.includes("?") ? "&" : "?"}fresh=1` : url;
    isFresh.current = false;
    void ask<T>(asked, abort.signal, ({ answer, progress, warning, error }) => {
      if (warning) warnings.push(warning);
      else if (answer) setState((last) => ({ ...last, data: answer, error: undefined, warnings: [...warnings] }));
      else if (error) setState((last) => ({ ...last, data: undefined, error }));
      else setState((last) => ({ ...last, progress }));
    }).then(() => {
      if (abort.signal.aborted) return;
      setState((last) => ({ ...last, isLoading: false }));
      if (every > 0) whenVisible(every, abort.signal, () => setRound((last) => last + 1));
    });
    return () => abort.abort();
  }, [url, round, every]);
  return { ...(state.url === url ? state : start<T>(url)), reload };
}

/** Posts when it is told to, and keeps the result of the last request. Leaving the view does not stop a write. */
export function usePost<T>(name: string) {
  const [outcome, setOutcome] = useState<Line<T> | null>(null);
  const sent = useRef(0);
  const send = (parameters: Parameters, body = "") => {
    const number = ++sent.current;
    setOutcome({});
    const receive = (line: Line<T>) => {
      if ((line.answer ?? line.error ?? line.progress) && number === sent.current) setOutcome(line);
    };
    void ask<T>(apiUrl(name, parameters), new AbortController().signal, receive, body);
  };
  const { answer, error, progress } = outcome ?? {};
  return { isSent: outcome !== null, answer, error, progress, send };
}

/** Runs an action after a time, or later if the tab is hidden then. A forgotten tab must not load the cluster. */
export function whenVisible(milliseconds: number, signal: AbortSignal, action: () => void): void {
  const timer = setTimeout(() => {
    if (document.hidden) document.addEventListener("visibilitychange", action, { once: true, signal });
    else action();
  }, milliseconds);
  signal.addEventListener("abort", () => clearTimeout(timer));
}

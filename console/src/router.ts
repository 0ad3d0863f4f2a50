// Every view has a URL: the path names the page, and the query holds the rest.
import { useEffect, useState } from "preact/hooks";
import { bytesOf, canonical, keyOf } from "./text.ts";

export type Parameters = Record<string, string | number | boolean | null | undefined>;

export interface Route {
  page: string;
  /** Keys are in the form of text.ts, and other values are plain text. */
  query: Partial<Record<string, string>>;
}

const keyParameters = new Set(["key", "prefix", "from", "root"]);

/** The path is always one of ours, and everything else is encoded, so no key can lead to another place. */
export function href(page: string, parameters: Parameters = {}): string {
  const query = Object.entries(parameters)
    .filter(([, value]) => value)
    .map(([name, value]) => {
      const text = value === true ? "1" : String(value);
      return `${keyOf(name)}=${keyParameters.has(name) ? canonical(text) : keyOf(text)}`;
    });
  return `/${page}${query.length > 0 ? "?" : ""}${query.join("&")}`;
}

function current(): Route {
  const query = new Map<string, string>();
  for (const part of location.search.slice(1).split("&")) {
    const [, name, value] = /^(\w+)=(.*)$/.exec(part) ?? [];
    if (name && value)
      query.set(name, keyParameters.has(name) ? canonical(value) : new TextDecoder().decode(bytesOf(value)));
  }
  return { page: location.pathname.slice(1), query: Object.fromEntries(query) };
}

export function navigate(url: string, { replace = false } = {}): void {
  history[replace || url === location.pathname + location.search ? "replaceState" : "pushState"](null, "", url);
  dispatchEvent(new PopStateEvent("popstate"));
}

/** The URL of this view with some parameters changed. */
export function here(changes: Parameters): string {
  const { page, query } = current();
  return href(page, { ...query, ...changes });
}

export function useRoute(): Route {
  const [route, setRoute] = useState(current);
  useEffect(() => {
    const update = () => setRoute(current());
    addEventListener("popstate", update);
    update();
    return () => removeEventListener("popstate", update);
  }, []);
  return route;
}

/** Lets ordinary links change the view without loading the page again. */
export function followLinks(): void {
  addEventListener("click", (event) => {
    const link = event.target instanceof Element ? event.target.closest("a[href^='/']") : null;
    if (link && event.button === 0 && !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey)) {
      event.preventDefault();
      navigate(link.getAttribute("href") ?? "/");
    }
  });
}

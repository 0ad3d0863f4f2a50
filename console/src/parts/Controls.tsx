import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Icon } from "./Icon.tsx";

export function PageHead({ title, children }: { title: string; children?: ComponentChildren }) {
  return (
    <div class="page-head">
      <h1>{title}</h1>
      {children}
    </div>
  );
}

interface TabsProps {
  label: string;
  current: string;
  /** The name of each tab with its title. */
  tabs: Record<string, string>;
  link: (name: string) => string;
  isSmall?: boolean;
  /** The name of the tab that destroys data. */
  danger?: string;
}

/** Links to the variants of a view. */
export function Tabs({ label, current, tabs, link, isSmall, danger }: TabsProps) {
  return (
    <nav class={isSmall ? "switch" : "tabs"} aria-label={label}>
      {Object.entries(tabs).map(([name, title]) => (
        <a
          key={name}
          class={name === danger ? "danger" : undefined}
          href={link(name)}
          aria-current={name === current ? "true" : undefined}
        >
          {title}
        </a>
      ))}
    </nav>
  );
}

interface FieldProps {
  label: string;
  value: string;
  submit: (text: string) => void;
  placeholder?: string;
}

/** A field that takes effect on Enter, or when the user pauses. */
export function SearchField({ label, value, submit, placeholder }: FieldProps) {
  const [draft, setDraft] = useState<string | null>(null);
  useEffect(() => {
    if (draft === null) return;
    const timer = setTimeout(() => submit(draft), 400);
    return () => clearTimeout(timer);
    // eslint-disable-next-line hooks/exhaustive-deps -- Only typing starts the timer anew.
  }, [draft]);
  const finish = () => {
    if (draft !== null) submit(draft);
    setDraft(null);
  };
  return (
    <label class="search">
      <Icon name="search" />
      <input
        type="search"
        aria-label={label}
        placeholder={placeholder ?? label}
        spellcheck={false}
        autocapitalize="off"
        value={draft ?? value}
        onInput={(event) => setDraft(event.currentTarget.value)}
        onBlur={finish}
        onKeyDown={(event) => event.key === "Enter" && finish()}
      />
    </label>
  );
}

export function ReloadButton({ reload, label = "Read again" }: { reload: () => void; label?: string }) {
  return (
    <button class="quiet" title={label} aria-label={label} onClick={reload}>
      <Icon name="reload" />
    </button>
  );
}

/** Whether the user has asked for the values of a secret. It is not in the URL, so a shared link never reveals them. */
export interface Secrecy {
  isRevealed: boolean;
  set: (isRevealed: boolean) => void;
}

export function RevealBar({ isRevealed, set }: Secrecy) {
  return (
    <div class="notice secret">
      <Icon name="lock" />
      <div>
        {isRevealed
          ? "Nothing is hidden."
          : "What looks secret is hidden. That is a guess from kinds and names, so it can miss some."}
      </div>
      <button onClick={() => set(!isRevealed)}>{isRevealed ? "Hide" : "Reveal"}</button>
    </div>
  );
}

export function Facts({ facts }: { facts: Record<string, ComponentChildren> }) {
  return (
    <dl class="facts">
      {Object.entries(facts).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

import { useState } from "preact/hooks";
import { useQuery } from "../../api.ts";
import { ChangeBadge, type ChangeKind } from "../../parts/Badges.tsx";
import { Pager } from "../../parts/Cards.tsx";
import { Command } from "../../parts/Command.tsx";
import { SearchField } from "../../parts/Controls.tsx";
import { Icon } from "../../parts/Icon.tsx";
import { Sides } from "../../parts/Sides.tsx";
import { Empty, Loaded } from "../../parts/Status.tsx";
import { here, href, navigate, type Parameters, type Route } from "../../router.ts";
import { keyName, typedKey } from "../../text.ts";

interface Props {
  a: number;
  b: number;
  query: Route["query"];
  /** Reads again which revisions the store has. */
  refresh: () => void;
}

export function Comparison({ a, b, query: { key, prefix, from, backup }, refresh }: Props) {
  const changes = useQuery<{ keys: [key: string, change: ChangeKind][]; next: string }>("changes", {
    a,
    b,
    prefix,
    from,
  });
  const [revealed, setRevealed] = useState<string | null>(null);
  const reload = () => {
    refresh();
    changes.reload();
  };
  const isDeleted = changes.data?.keys.some(([one, change]) => one === key && change === "deleted");
  const revert = (parameters: Parameters) => href("time", { view: "revert", backup, ...parameters });
  return (
    <div class={`split ${key ? "has-detail" : ""}`}>
      <section class="card list" aria-label="Keys that differ">
        <div class="bar">
          <SearchField
            label="Only keys with this prefix"
            value={keyName(prefix ?? "")}
            submit={(text) => navigate(here({ prefix: typedKey(text), from: null }), { replace: !!prefix })}
          />
          {prefix && (
            <a class="button" href={revert({ prefix, rev: a })}>
              Revert all…
            </a>
          )}
        </div>
        <Loaded query={{ ...changes, reload }}>
          {({ keys, next }) => (
            <>
              {keys.length === 0 ? (
                <Empty title="No key differs">Choose revisions that are further apart.</Empty>
              ) : (
                <ul class="links scroll">
                  {keys.map(([one, change]) => (
                    <li key={one}>
                      <a href={here({ key: one, a, b })} aria-current={one === key ? "true" : undefined}>
                        <span>{keyName(one.slice(0, 1000))}</span>
                        <ChangeBadge change={change} />
                      </a>
                    </li>
                  ))}
                </ul>
              )}
              <Pager name="from" current={from} next={next} />
            </>
          )}
        </Loaded>
        <Command text={changes.data?.command} />
      </section>
      <section class="card detail" aria-label="Selection">
        {key ? (
          <>
            <div class="detail-head">
              <a class="button quiet narrow-only" href={here({ key: null })} aria-label="Back to the list">
                <Icon name="back" />
              </a>
              <h2 class="path">{keyName(key.slice(0, 1000))}</h2>
              {isDeleted && (
                <a class="button" href={here({ view: "restore", prefix: null, from: null, rev: a, backup })}>
                  Bring back…
                </a>
              )}
              {!isDeleted && (
                <span class="actions">
                  {!backup && (
                    <a class="button" href={revert({ key })}>
                      Undo the last change…
                    </a>
                  )}
                  <a class="button" href={revert({ key, rev: a })}>
                    Revert to {a}…
                  </a>
                </span>
              )}
            </div>
            <Sides
              parameters={{ key, a, b }}
              titles={[`Revision ${a}`, `Revision ${b}`]}
              secret={{ isRevealed: revealed === key, set: (isRevealed) => setRevealed(isRevealed ? key : null) }}
            />
          </>
        ) : (
          <Empty title="Select a key">Its two states appear side by side.</Empty>
        )}
      </section>
    </div>
  );
}

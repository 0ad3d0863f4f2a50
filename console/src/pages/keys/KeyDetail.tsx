import { useState } from "preact/hooks";
import { CopyButton } from "../../parts/Command.tsx";
import { Tabs } from "../../parts/Controls.tsx";
import { Icon } from "../../parts/Icon.tsx";
import { Sides } from "../../parts/Sides.tsx";
import { here, type Route } from "../../router.ts";
import { foldersOf, keyName } from "../../text.ts";
import { History } from "./History.tsx";
import { Value } from "./Value.tsx";

interface Props {
  path: string;
  query: Route["query"];
  /** The URL of the list. */
  back: string;
  /** Whether a wide screen shows the list beside the key. */
  isBeside?: boolean;
}

export function KeyDetail({ path, query, back, isBeside }: Props) {
  const [isRevealed, setRevealed] = useState(false);
  const secret = { isRevealed, set: setRevealed };
  const folder = foldersOf(path).at(-1) ?? "";
  const tab = query.tab === "history" ? "history" : "value";
  return (
    <>
      <div class="detail-head">
        <a class={`button quiet ${isBeside ? "narrow-only" : ""}`} href={back} aria-label="Back to the list">
          <Icon name="back" />
        </a>
        <h2 class="path">
          <span class="muted">{keyName(folder.slice(0, 600))}</span>
          <wbr />
          {keyName(path.slice(folder.length, folder.length + 600))}
          {(folder.length > 600 || path.length > folder.length + 600) && "…"}
        </h2>
        <CopyButton text={keyName(path)} label="Copy the key" />
      </div>
      <Tabs
        label="Views of the key"
        current={tab}
        tabs={{ value: "Value", history: "History" }}
        link={(name) => here({ tab: name !== "value" && name, before: null, a: null, b: null })}
      />
      {tab === "value" ? (
        <Value path={path} view={query} secret={secret} />
      ) : query.b ? (
        <Sides
          parameters={{ key: path, a: query.a, b: query.b }}
          titles={[`Revision ${query.a ?? 1}`, `Revision ${query.b}`]}
          secret={secret}
        />
      ) : (
        <History path={path} before={query.before} secret={secret} />
      )}
    </>
  );
}

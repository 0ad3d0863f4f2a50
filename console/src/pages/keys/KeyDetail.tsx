import { useEffect, useState } from "preact/hooks";
import { CopyButton } from "../../parts/Command.tsx";
import { Tabs } from "../../parts/Controls.tsx";
import { Icon } from "../../parts/Icon.tsx";
import { onDemand } from "../../parts/onDemand.tsx";
import { Sides } from "../../parts/Sides.tsx";
import { Notice } from "../../parts/Status.tsx";
import { here, navigate, type Route } from "../../router.ts";
import { useSource } from "../../source.ts";
import { foldersOf, keyName } from "../../text.ts";
import { History } from "./History.tsx";
import { Value } from "./Value.tsx";

const EditKey = onDemand("The editor", async () => (await import("./Editor.tsx")).EditKey);
const DeleteKey = onDemand("The editor", async () => (await import("./Editor.tsx")).DeleteKey);

interface Props {
  path: string;
  query: Route["query"];
  /** The URL of the list. */
  back: string;
  /** Whether a wide screen shows the list beside the key. */
  isBeside?: boolean;
  /** Is called after the key was deleted here. */
  deleted?: () => void;
}

export function KeyDetail({ path, query, back, isBeside, deleted }: Props) {
  const [isRevealed, setRevealed] = useState(false);
  const secret = { isRevealed, set: setRevealed };
  const folder = foldersOf(path).at(-1) ?? "";
  const isWritable = useSource().canWrite && !query.rev && !query.backup;
  const tabs = { value: "Value", history: "History", ...(isWritable && { edit: "Edit", delete: "Delete" }) };
  const tab = Object.keys(tabs).find((name) => name === query.tab) ?? "value";
  const [written, setWritten] = useState("");
  useEffect(() => setWritten((last) => (tab === "value" ? last : "")), [tab]);
  const ends = (word: "saved" | "deleted") => ({
    back: here({ tab: null }),
    done: () => {
      navigate(here({ tab: null }), { replace: true });
      setWritten(word);
      if (word === "deleted") deleted?.();
    },
  });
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
        tabs={tabs}
        danger="delete"
        link={(name) => here({ tab: name !== "value" && name, before: null, a: null, b: null })}
      />
      {written && tab === "value" && (
        <div class="body written" role="alert">
          <Notice tone="good">The key was {written}. Its history can undo that.</Notice>
        </div>
      )}
      {tab === "value" ? (
        <Value path={path} view={query} secret={secret} />
      ) : tab === "edit" ? (
        <EditKey path={path} secret={secret} {...ends("saved")} />
      ) : tab === "delete" ? (
        <DeleteKey path={path} secret={secret} {...ends("deleted")} />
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

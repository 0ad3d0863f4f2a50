import { useState } from "preact/hooks";
import { useQuery } from "../../api.ts";
import { bytes, count, dateTime } from "../../format.ts";
import { Card, Tile } from "../../parts/Cards.tsx";
import { Shortcuts, type Shortcut } from "../../parts/Shortcuts.tsx";
import { Loaded, Notice } from "../../parts/Status.tsx";
import { href } from "../../router.ts";
import { useSource } from "../../source.ts";
import type { StoreState } from "../../state.ts";
import { Verdict, type Diagnosis } from "./Verdict.tsx";

const questions: Shortcut[] = [
  ["key", "Which keys does it have?", href("keys")],
  ["cube", "Which pods ran on which node?", href("kubernetes")],
  ["live", "What changed last?", href("live")],
  ["lock", "Which secrets can anybody with this file read?", href("kubernetes", { view: "secrets" })],
  ["tiles", "What takes the most space?", href("space")],
  ["alert", "Is any object damaged?", href("kubernetes", { view: "problems" })],
];

/** The doctor loads a member's keys a second time, so the user decides that for a large one. */
const examinedBytesMax = 256e6;

export function FileOverview() {
  const { kind, name } = useSource();
  const state = useQuery<StoreState>("state");
  const total = useQuery<{ keys: number }>("count", kind === "backup" ? null : {});
  const [isWanted, setWanted] = useState(false);
  const examines = kind === "member" && (isWanted || (state.data?.size ?? Infinity) <= examinedBytesMax);
  const doctor = useQuery<Diagnosis>("doctor", examines ? {} : null);
  return (
    <Loaded query={state}>
      {({ revision, oldest, size, firstTime, lastTime, earlierParts }) => (
        <>
          <Notice tone={kind === "member" ? "warn" : undefined}>
            <p>
              <code>{name}</code> is{" "}
              {kind === "member"
                ? "a stopped member. It cannot start while this console runs."
                : kind === "backup"
                  ? "a continuous backup, as it was when the console started."
                  : "a snapshot. It has no members whose health could be judged."}
            </p>
            {earlierParts.map((part) => (
              <p key={part}>Not shown: {part}.</p>
            ))}
          </Notice>
          {examines ? (
            <Verdict query={doctor} />
          ) : (
            kind === "member" && (
              <div>
                <button onClick={() => setWanted(true)}>Check every page, and whether the member would start</button>
              </div>
            )
          )}
          <div class="tiles">
            {total.data && <Tile name="Keys" value={count(total.data.keys)} />}
            {size > 0 && <Tile name="Database" value={bytes(size)} />}
            <Tile name="Oldest revision" value={oldest}>
              {firstTime !== null && dateTime(firstTime)}
            </Tile>
            <Tile name="Latest revision" value={revision}>
              {lastTime !== null && dateTime(lastTime)}
            </Tile>
          </div>
          <Card title="Look inside">
            <Shortcuts links={questions} />
          </Card>
        </>
      )}
    </Loaded>
  );
}

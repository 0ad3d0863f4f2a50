import { useQuery } from "../api.ts";
import { plural } from "../format.ts";
import type { Parameters } from "../router.ts";
import { Line } from "./Code.tsx";
import { Command } from "./Command.tsx";
import { RevealBar, type Secrecy } from "./Controls.tsx";
import { Loaded, Notice } from "./Status.tsx";

/** A side is null if it lacks the line. A number stands for that many lines that are left out. */
type Row = [before: string | null, after: string | null, isChanged: boolean] | number;

export interface SidesAnswer {
  before: string | null;
  after: string | null;
  isSecret: boolean;
  lines: Row[];
}

/** Two states of a key beside each other. */
export function Sides({
  parameters,
  titles,
  secret,
}: {
  parameters: Parameters;
  titles: [string, string];
  secret: Secrecy;
}) {
  const query = useQuery<SidesAnswer>("sides", { ...parameters, reveal: secret.isRevealed });
  return (
    <>
      <div class="body scroll" tabIndex={0} role="region" aria-label="Differences">
        <Loaded query={query}>{(answer) => <SidesTable answer={answer} titles={titles} secret={secret} />}</Loaded>
      </div>
      <Command text={query.data?.command} />
    </>
  );
}

export function SidesTable({
  answer: { before, after, isSecret, lines },
  titles,
  secret,
}: {
  answer: SidesAnswer;
  titles: [string, string];
  secret: Secrecy;
}) {
  return (
    <>
      {isSecret && <RevealBar {...secret} />}
      {lines.every((row) => typeof row === "number") && <Notice>No line differs.</Notice>}
      <table class="sides">
        <thead>
          <tr>
            <th>
              {titles[0]} <span class="muted">{before ?? "no such key"}</span>
            </th>
            <th>
              {titles[1]} <span class="muted">{after ?? "no such key"}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {paired(lines).map((row, index) =>
            typeof row === "number" ? (
              <tr key={index}>
                <td class="folded" colSpan={2}>
                  {plural(row, "line")} not shown
                </td>
              </tr>
            ) : (
              <tr key={index}>
                <td class={!row[2] ? "" : row[0] === null ? "gap" : "removed"}>
                  <Line text={row[0] ?? ""} />
                </td>
                <td class={!row[2] ? "" : row[1] === null ? "gap" : "added"}>
                  <Line text={row[1] ?? ""} />
                </td>
              </tr>
            ),
          )}
        </tbody>
      </table>
    </>
  );
}

/** Moves each added line beside the removed line that it replaces. */
function paired(lines: Row[]): Row[] {
  const rows: Row[] = [];
  let removed: Exclude<Row, number>[] = [];
  for (const line of lines) {
    if (typeof line === "number" || !line[2]) {
      removed = [];
      rows.push(line);
      continue;
    }
    const row = (line[0] === null ? removed.shift() : undefined) ?? null;
    if (row) row[1] = line[1];
    else {
      const copy: Row = [...line];
      rows.push(copy);
      if (line[1] === null) removed.push(copy);
    }
  }
  return rows;
}

import { useState } from "preact/hooks";
import { apiUrl, ask } from "../../api.ts";
import { dateTime } from "../../format.ts";
import { sentence } from "../../parts/Status.tsx";
import { href, navigate, useRoute } from "../../router.ts";
import type { StoreState } from "../../state.ts";

interface Props {
  title: string;
  revision: number;
  state: StoreState;
  link: (revision: number) => string;
}

/** Chooses a revision by its number, with a slider, or by a time. */
export function Moment({ title, revision, state: { oldest, revision: latest, firstTime, lastTime }, link }: Props) {
  const { backup } = useRoute().query;
  const [dragged, setDragged] = useState<number | null>(null);
  const [time, setTime] = useState("");
  const [note, setNote] = useState("");
  const choose = (wanted: number) => {
    setDragged(null);
    setTime("");
    setNote("");
    if (Number.isInteger(wanted)) navigate(link(Math.min(Math.max(wanted, oldest), latest)), { replace: true });
  };
  const find = (text: string) => {
    setTime(text);
    const wanted = new Date(text).getTime();
    if (!(wanted > 0)) return;
    void ask<{ revision: number; note: string | null }>(
      apiUrl("moment", { time: wanted }),
      AbortSignal.timeout(60_000),
      (line) => {
        setNote(sentence(line.error?.message ?? line.answer?.note ?? ""));
        if (line.answer) navigate(link(line.answer.revision), { replace: true });
      },
    );
  };
  const range = { min: oldest, max: latest, value: dragged ?? revision };
  const local = (milliseconds: number) => dateTime(milliseconds).replace(" ", "T");
  const of = (at: number | null) => (at === null || lastTime === null ? "" : `, of ${dateTime(at)}`);
  return (
    <fieldset class="card moment">
      <legend class="unseen">{title}</legend>
      <div class="actions">
        <label class="inline">
          <strong>{title} revision</strong>
          <input
            type="number"
            {...range}
            onInput={(event) => setDragged(event.currentTarget.valueAsNumber || null)}
            onChange={(event) => choose(event.currentTarget.valueAsNumber)}
          />
        </label>
        {firstTime !== null && (
          <label class="inline">
            or
            <input
              type="datetime-local"
              aria-label={`${title} time`}
              step={1}
              value={time}
              min={local(firstTime)}
              max={local(lastTime ?? Date.now())}
              onChange={(event) => find(event.currentTarget.value)}
            />
          </label>
        )}
      </div>
      <input
        type="range"
        aria-label={`${title} revision, as a slider`}
        {...range}
        onInput={(event) => setDragged(event.currentTarget.valueAsNumber)}
        onChange={(event) => choose(event.currentTarget.valueAsNumber)}
      />
      <div class="actions spread muted">
        <span role="status" class="grow">
          {note ||
            (title === "From" ? `The oldest is ${oldest}${of(firstTime)}.` : `The latest is ${latest}${of(lastTime)}.`)}
        </span>
        <a href={href("keys", { rev: revision, backup })}>Keys then</a>
        <a href={href("kubernetes", { rev: revision, backup })}>Objects then</a>
      </div>
    </fieldset>
  );
}

import { useQuery } from "../../api.ts";
import { dateTime, plural } from "../../format.ts";
import { ChangeBadge } from "../../parts/Badges.tsx";
import { Command } from "../../parts/Command.tsx";
import { RevealBar, type Secrecy } from "../../parts/Controls.tsx";
import { Difference } from "../../parts/Difference.tsx";
import { Loaded } from "../../parts/Status.tsx";
import { here, href, useRoute } from "../../router.ts";

interface Change {
  revision: number;
  /** 0 for a deletion. */
  version: number;
  time: number | null;
  /** Null unless an access log names one. */
  author: string | null;
  summary: string | null;
  lines: string[];
  moreLines: number;
}

interface HistoryAnswer {
  changes: Change[];
  earlier: number;
  isSecret: boolean;
  /** The revision of the last compaction. */
  oldest: number;
}

export function History({ path, before, secret }: { path: string; before?: string; secret: Secrecy }) {
  const query = useQuery<HistoryAnswer>("history", { key: path, before, reveal: secret.isRevealed });
  return (
    <>
      <div class="body scroll" tabIndex={0} role="region" aria-label="History">
        <Loaded query={query}>
          {({ changes, earlier, isSecret, oldest }) => (
            <>
              {isSecret && <RevealBar {...secret} />}
              <ol class="timeline">
                {changes.map((change) => (
                  <Step key={change.revision} change={change} oldest={oldest} />
                ))}
              </ol>
              {earlier > 0 ? (
                <a class="button" href={here({ before: changes.at(-1)?.revision })}>
                  Show {plural(earlier, "earlier change")}
                </a>
              ) : (
                oldest > 0 && <p class="muted">A compaction has removed the changes before revision {oldest}.</p>
              )}
            </>
          )}
        </Loaded>
      </div>
      <Command text={query.data?.command} />
    </>
  );
}

function Step({
  change: { revision, version, time, author, summary, lines, moreLines },
  oldest,
}: {
  change: Change;
  oldest: number;
}) {
  const { key, backup } = useRoute().query;
  return (
    <li>
      <div class="actions">
        <strong>Revision {revision}</strong>
        <ChangeBadge change={version === 0 ? "deleted" : version === 1 ? "created" : "changed"} />
        <span class="muted grow">
          {[time && dateTime(time), summary, author && `by ${author}`].filter(Boolean).join(" · ")}
        </span>
        <span class="actions">
          {version > 0 && <a href={here({ rev: Math.max(revision, oldest), tab: null, before: null })}>Value</a>}
          {revision > oldest && <a href={here({ a: revision - 1, b: revision })}>Side by side</a>}
          {revision > oldest && <a href={href("time", { view: "revert", key, rev: revision - 1, backup })}>Undo…</a>}
        </span>
      </div>
      <Difference lines={lines} moreLines={moreLines} />
    </li>
  );
}

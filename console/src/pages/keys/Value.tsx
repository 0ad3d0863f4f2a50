import { useState } from "preact/hooks";
import { apiUrl, ask, useQuery, type Failure } from "../../api.ts";
import { count } from "../../format.ts";
import { Code } from "../../parts/Code.tsx";
import { Command, CopyButton } from "../../parts/Command.tsx";
import { Facts, RevealBar, Tabs, type Secrecy } from "../../parts/Controls.tsx";
import { Icon } from "../../parts/Icon.tsx";
import { Empty, Loaded, Notice, Problem } from "../../parts/Status.tsx";
import { here, href, type Route } from "../../router.ts";
import { useSource } from "../../source.ts";
import { keyName } from "../../text.ts";

interface ValueAnswer {
  summary: string;
  createRevision: number;
  modRevision: number;
  version: number;
  lease: string | null;
  isSecret: boolean;
  /** Whether the object records who has set each field. kubectl leaves that out too. */
  hasManagedFields: boolean;
  note: string | null;
  formats: string[];
  format: string;
  content: string;
  /** Whether the content lacks its end, because the document is too long to show. */
  isCut: boolean;
}

const titles: Partial<Record<string, string>> = { yaml: "YAML", json: "JSON", text: "Text", hex: "Hex" };

export function Value({
  path,
  view: { rev, format, managed, backup },
  secret,
}: {
  path: string;
  view: Route["query"];
  secret: Secrecy;
}) {
  const parameters = { key: path, rev, format, managed, reveal: secret.isRevealed };
  const query = useQuery<ValueAnswer>("value", parameters);
  const [failure, setFailure] = useState<Failure | undefined>();
  const download = async ({ format, content, isCut, modRevision }: ValueAnswer) => {
    const pieces = isCut ? [] : [format === "hex" ? Uint8Array.from(atob(content), (c) => c.charCodeAt(0)) : content];
    let problem: Failure | undefined;
    if (isCut) {
      const url = apiUrl("document", { ...parameters, format, shown: modRevision });
      await ask<{ content: string }>(url, new AbortController().signal, ({ answer, error }) => {
        if (answer) pieces.push(answer.content);
        problem ??= error;
      });
    }
    setFailure(problem);
    if (!problem) save(path, format, pieces);
  };
  const isPresent = useSource().kind === "cluster" && !rev && !backup;
  const shown = query.error?.kind === "missing" ? 0 : query.data?.modRevision;
  return (
    <>
      <div class="body scroll" tabIndex={0} role="region" aria-label="Value">
        {isPresent && shown !== undefined && !query.isLoading && <News path={path} shown={shown} show={query.reload} />}
        {failure && <Problem error={failure} />}
        <Loaded query={query}>
          {(value) => (
            <>
              <Facts
                facts={{
                  Value: value.summary,
                  Created: `revision ${value.createRevision}`,
                  Changed: `revision ${value.modRevision}`,
                  Version: count(value.version),
                  Lease: value.lease ? (
                    <a class="mono" href={href("access", { lease: value.lease })}>
                      {value.lease}
                    </a>
                  ) : (
                    "none"
                  ),
                }}
              />
              {value.note && <Notice tone="warn">{value.note}</Notice>}
              {value.isSecret && <RevealBar {...secret} />}
              {value.formats.length > 0 && (
                <>
                  <div class="actions formats">
                    <Tabs
                      isSmall
                      label="Format"
                      current={value.format}
                      tabs={Object.fromEntries(value.formats.map((one) => [one, titles[one] ?? one]))}
                      link={(name) => here({ format: name })}
                    />
                    {value.hasManagedFields && ["yaml", "json"].includes(value.format) && (
                      <a href={here({ managed: !managed })}>{managed ? "Hide" : "Show"} managedFields</a>
                    )}
                    {value.format !== "hex" && <CopyButton text={value.content} label="Copy the value" />}
                    <button
                      class="quiet"
                      title="Download"
                      aria-label="Download the value"
                      onClick={() => void download(value)}
                    >
                      <Icon name="download" />
                    </button>
                  </div>
                  {value.content ? (
                    <Code format={value.format} content={value.content} />
                  ) : (
                    <Empty title="The value is empty" />
                  )}
                </>
              )}
            </>
          )}
        </Loaded>
        {query.error?.kind === "missing" && (
          <p>
            <a href={here({ tab: "history" })}>See whether it has a history</a>
          </p>
        )}
      </div>
      <Command text={query.data?.command} />
    </>
  );
}

/** Says that the key has changed. The value stays as it is, because somebody may be reading it. */
function News({ path, shown, show }: { path: string; shown: number; show: () => void }) {
  const now = useQuery<{ modRevision: number }>("stamp", { key: path }, 2000).data?.modRevision ?? shown;
  if (now === shown) return null;
  return (
    <Notice tone="warn">
      <div class="actions spread" role="status">
        {now === 0 ? "The key has been deleted." : `The key has changed at revision ${now}.`}
        <button onClick={show}>Show the present</button>
      </div>
    </Notice>
  );
}

/** Saves a file that is named after the last part of a key. Bytes get no extension, and a text no second one. */
function save(path: string, format: string, pieces: BlobPart[]): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(pieces, { type: "application/octet-stream" }));
  const last = keyName(path.slice(path.lastIndexOf("/") + 1)).replace(/[^\p{L}\p{N}._-]/gu, "_");
  const name = last.slice(-100).replace(/^\.+/, "") || "value";
  const isComplete = format === "hex" || (format === "text" && /\.[a-z]{2,10}$/.test(name));
  const extension = isComplete ? "" : format === "text" ? ".txt" : `.${format}`;
  link.download = name.endsWith(extension) ? name : name + extension;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

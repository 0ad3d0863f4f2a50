import { useQuery } from "../../api.ts";
import { count } from "../../format.ts";
import { Code } from "../../parts/Code.tsx";
import { Command, CopyButton } from "../../parts/Command.tsx";
import { Facts, RevealBar, Tabs, type Secrecy } from "../../parts/Controls.tsx";
import { Empty, Loaded, Notice } from "../../parts/Status.tsx";
import { here, href, type Route } from "../../router.ts";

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
}

const titles: Partial<Record<string, string>> = { yaml: "YAML", json: "JSON", text: "Text", hex: "Hex" };

export function Value({
  path,
  view: { rev, format, managed },
  secret,
}: {
  path: string;
  view: Route["query"];
  secret: Secrecy;
}) {
  const query = useQuery<ValueAnswer>("value", { key: path, rev, format, managed, reveal: secret.isRevealed });
  return (
    <>
      <div class="body scroll" tabIndex={0} role="region" aria-label="Value">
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

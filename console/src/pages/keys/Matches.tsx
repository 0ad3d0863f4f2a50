import { useQuery } from "../../api.ts";
import { count } from "../../format.ts";
import { Command } from "../../parts/Command.tsx";
import { Tabs } from "../../parts/Controls.tsx";
import { Empty, Loaded, Loading } from "../../parts/Status.tsx";
import { here, type Route } from "../../router.ts";
import { keyName } from "../../text.ts";

interface SearchAnswer {
  keys: string[];
  /** One for each key; null if its name matches. */
  excerpts: ([before: string, match: string, after: string] | null)[];
  hasMore: boolean;
}

export function Matches({ query: { text, values, root, rev, key } }: { query: Route["query"] }) {
  const search = useQuery<SearchAnswer>("search", { text, values, rev, prefix: root });
  return (
    <>
      <div class="bar">
        <Tabs
          isSmall
          label="Where to search"
          current={values ? "values" : "names"}
          tabs={{ names: "In names", values: "In values too" }}
          link={(name) => here({ values: name === "values" })}
        />
        {search.data && !search.isLoading && (
          <span class="muted" role="status">
            {search.data.hasMore && "The first "}
            {count(search.data.keys.length)} found
          </span>
        )}
      </div>
      <div class="scroll">
        <Loaded query={search}>
          {({ keys, excerpts }) => (
            <>
              <ul class="links matches">
                {keys.map((one, at) => (
                  <li key={one}>
                    <a
                      href={here({ key: one, prefix: null, before: null, a: null, b: null })}
                      aria-current={one === key ? "true" : undefined}
                    >
                      {keyName(one.slice(0, 1000))}
                    </a>
                    {excerpts[at] && (
                      <code>
                        {excerpts[at][0]}
                        <mark>{excerpts[at][1]}</mark>
                        {excerpts[at][2]}
                      </code>
                    )}
                  </li>
                ))}
              </ul>
              {search.isLoading ? (
                <Loading progress={search.progress} text="Searching" />
              ) : (
                keys.length === 0 && (
                  <Empty title="Nothing matches">{values && "The values of secrets are not searched."}</Empty>
                )
              )}
            </>
          )}
        </Loaded>
      </div>
      <Command text={search.data?.command} />
    </>
  );
}

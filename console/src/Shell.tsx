import type { ComponentType } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { useQuery } from "./api.ts";
import { Access } from "./pages/access/Access.tsx";
import { Clients } from "./pages/clients/Clients.tsx";
import { Live } from "./pages/live/Live.tsx";
import { Overview } from "./pages/overview/Overview.tsx";
import { Space } from "./pages/space/Space.tsx";
import { Icon, type IconName } from "./parts/Icon.tsx";
import { onDemand } from "./parts/onDemand.tsx";
import { Empty, Loaded } from "./parts/Status.tsx";
import { href, useRoute, type Route } from "./router.ts";
import { SourceContext, type Identity, type Source } from "./source.ts";

interface Page {
  path: string;
  title: string;
  icon: IconName;
  View: ComponentType<{ query: Route["query"] }>;
}

const later = () => import("./pages/later.ts");
const Keys = onDemand("The tree of keys", async () => (await later()).KeyBrowser);
const Kubernetes = onDemand("The list of objects", async () => (await later()).Kubernetes);
const TimeMachine = onDemand("The time machine", async () => (await later()).TimeMachine);

const pages: Page[] = [
  { path: "", title: "Overview", icon: "pulse", View: Overview },
  { path: "keys", title: "Keys", icon: "key", View: Keys },
  { path: "kubernetes", title: "Kubernetes", icon: "cube", View: Kubernetes },
  { path: "time", title: "Time machine", icon: "clock", View: TimeMachine },
  { path: "live", title: "Live", icon: "live", View: Live },
  { path: "space", title: "Space", icon: "tiles", View: Space },
  { path: "clients", title: "Clients", icon: "plug", View: Clients },
  { path: "access", title: "Leases and users", icon: "users", View: Access },
];

const kindNames = { cluster: "Cluster", file: "Snapshot", member: "Member", backup: "Backup" };

/** A file's name without its folder, or a cluster's first endpoint and the number of the others. */
function shortName({ kind, name }: Source): string {
  if (kind !== "cluster") return name.replace(/.*\/(?=.)/, "");
  const [first = "", ...others] = name.replaceAll(/https?:\/\//g, "").split(",");
  return others.length > 0 ? `${first} +${others.length}` : first;
}

export function Shell() {
  const route = useRoute();
  const source = useQuery<Source>("source");
  const isCluster = source.data?.kind === "cluster";
  const identity = useQuery<Identity>("identity", isCluster ? {} : null, 30_000).data;
  const [names, id] = [identity?.names.join(", "), identity?.id && `ID ${identity.id}`];
  const fullName = [names, id, source.data?.name].filter(Boolean).join(" · ");
  const page = pages.find((one) => one.path === route.page);
  const main = useRef<HTMLElement>(null);
  useEffect(() => {
    document.title = [page?.title, fullName, "netcd"].filter(Boolean).join(" · ");
  }, [page, fullName]);
  useEffect(() => {
    if (main.current) main.current.scrollTop = 0;
  }, [page]);
  return (
    <>
      <header class="side">
        <button class="skip" onClick={() => main.current?.focus()}>
          Skip to the content
        </button>
        <a class="brand" href="/">
          <img src="/icon.svg" alt="" width="26" height="26" />
          netcd
        </a>
        <div class="source" title={fullName}>
          <span>
            {source.data && `${kindNames[source.data.kind]} · ${source.data.canWrite ? "may write" : "read-only"}`}
          </span>
          {isCluster && (
            <>
              <strong>{names}</strong>
              <span class="id">{id}</span>
            </>
          )}
          <code>{source.data && shortName(source.data)}</code>
        </div>
        <nav aria-label="Pages">
          {pages.map((one) => (
            <a
              key={one.path}
              href={href(one.path)}
              aria-label={one.title}
              aria-current={one === page ? "page" : undefined}
            >
              <Icon name={one.icon} />
              <span>
                {one.title.split(" ")[0]}
                <span class="rest">{one.title.replace(/^\S+/, "")}</span>
              </span>
            </a>
          ))}
        </nav>
        <ThemeButton />
      </header>
      <main ref={main} tabIndex={-1}>
        {!(page && source.data) && <h1 class="unseen">netcd console</h1>}
        <Loaded query={source}>
          {(data) => (
            <SourceContext.Provider value={data}>
              {page ? (
                <page.View key={route.query.backup} query={route.query} />
              ) : (
                <Empty title="There is no such page" />
              )}
            </SourceContext.Provider>
          )}
        </Loaded>
      </main>
    </>
  );
}

const prefersDark = matchMedia("(prefers-color-scheme: dark)");

function ThemeButton() {
  const [chosen, setChosen] = useState(localStorage.getItem("netcd-theme"));
  const [isSystemDark, setSystemDark] = useState(prefersDark.matches);
  useLayoutEffect(() => {
    prefersDark.onchange = ({ matches }) => setSystemDark(matches);
  }, []);
  const system = isSystemDark ? "dark" : "light";
  const other = (chosen ?? system) === "dark" ? "light" : "dark";
  useLayoutEffect(() => {
    document.documentElement.style.colorScheme = chosen ?? "";
    if (chosen) localStorage.setItem("netcd-theme", chosen);
    else localStorage.removeItem("netcd-theme");
  }, [chosen]);
  return (
    <button
      class="theme"
      aria-label={`Use the ${other} theme`}
      onClick={() => setChosen(other === system ? null : other)}
    >
      <Icon name={other} />
      <span>Use the {other} theme</span>
    </button>
  );
}

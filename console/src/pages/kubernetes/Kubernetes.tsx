import { useQuery } from "../../api.ts";
import { MomentBadge } from "../../parts/Badges.tsx";
import { PageHead, Tabs } from "../../parts/Controls.tsx";
import { Empty } from "../../parts/Status.tsx";
import { here, href, navigate, type Route } from "../../router.ts";
import { KeyDetail } from "../keys/KeyDetail.tsx";
import { Objects } from "./Objects.tsx";
import { NodePorts, Owners, Problems, Secrets } from "./Reports.tsx";

const views = { objects: "Objects", owners: "Owners", secrets: "Secrets", ports: "Node ports", problems: "Problems" };

export function Kubernetes({ query }: { query: Route["query"] }) {
  const { view = "objects", namespace, rev, backup, key } = query;
  const namespaces = useQuery<{ names: string[] }>("namespaces", { rev });
  if (namespaces.error?.kind === "no-kubernetes") {
    return (
      <div class="page fill">
        <PageHead title="Kubernetes" />
        <div class="card grow">
          <Empty title="This store has no objects of Kubernetes">
            If the API server has an unusual <code>--etcd-prefix</code>, start the console with{" "}
            <code>--k8s-prefix</code>.
          </Empty>
        </div>
      </div>
    );
  }
  const names = [...new Set([...(namespaces.data?.names ?? []), ...(namespace ? [namespace] : [])])];
  const place = { namespace, rev };
  const reports: Partial<Record<string, typeof Owners>> = {
    owners: Owners,
    secrets: Secrets,
    ports: NodePorts,
    problems: Problems,
  };
  const Report = reports[view];
  return (
    <div class="page fill">
      <PageHead title="Kubernetes">
        <MomentBadge query={query} />
        <select
          aria-label="Namespace"
          value={namespace ?? ""}
          onChange={(event) => navigate(here({ namespace: event.currentTarget.value, from: null, key: null }))}
        >
          <option value="">All namespaces</option>
          {names.map((name) => (
            <option key={name} value={name}>
              {name}
            </option>
          ))}
        </select>
      </PageHead>
      <Tabs
        label="Views"
        current={view}
        tabs={views}
        link={(name) => href("kubernetes", { view: name !== "objects" && name, ...place, backup })}
      />
      {key ? (
        <section class="card grow" aria-label="Object">
          <KeyDetail
            key={key}
            path={key}
            query={query}
            back={here({ key: null, tab: null, format: null, a: null, b: null, before: null })}
          />
        </section>
      ) : Report ? (
        <Report place={place} />
      ) : (
        <Objects query={query} />
      )}
    </div>
  );
}

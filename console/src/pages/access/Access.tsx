import { PageHead, Tabs } from "../../parts/Controls.tsx";
import { href, type Route } from "../../router.ts";
import { Accounts } from "./Accounts.tsx";
import { Leases } from "./Leases.tsx";

export function Access({ query }: { query: Route["query"] }) {
  const view = query.view === "users" ? "users" : "leases";
  return (
    <div class={view === "leases" ? "page fill" : "page"}>
      <PageHead title="Leases and users" />
      <Tabs
        label="Views"
        current={view}
        tabs={{ leases: "Leases", users: "Users and roles" }}
        link={(name) => href("access", { view: name !== "leases" && name })}
      />
      {view === "users" ? <Accounts /> : <Leases id={query.lease} start={query.start} />}
    </div>
  );
}

import { useEffect, useMemo, useState } from "preact/hooks";
import { count } from "../../format.ts";
import { MomentBadge } from "../../parts/Badges.tsx";
import { Command } from "../../parts/Command.tsx";
import { PageHead, ReloadButton, SearchField } from "../../parts/Controls.tsx";
import { onDemand } from "../../parts/onDemand.tsx";
import { Empty, Loading, PrefixChoice, Problem } from "../../parts/Status.tsx";
import { here, navigate, type Route } from "../../router.ts";
import { useSource } from "../../source.ts";
import { foldersOf, keyName } from "../../text.ts";
import { FolderDetail } from "./FolderDetail.tsx";
import { Folders, rowId } from "./folders.ts";
import { KeyDetail } from "./KeyDetail.tsx";
import { Matches } from "./Matches.tsx";
import { Tree } from "./Tree.tsx";

const NewKey = onDemand("The editor", async () => (await import("./Editor.tsx")).NewKey);

export function KeyBrowser({ query }: { query: Route["query"] }) {
  const { key, prefix, root = "", rev, text } = query;
  const [changes, setChanges] = useState(0);
  const [round, setRound] = useState(0);
  const folders = useMemo(() => new Folders(root, rev, () => setChanges((last) => last + 1)), [root, rev]);
  // eslint-disable-next-line hooks/exhaustive-deps -- The folders change in place, and count their changes.
  const rows = useMemo(() => folders.rows(), [folders, changes]);
  useEffect(() => () => folders.close(""), [folders]);
  useEffect(() => folders.reveal(key ?? prefix ?? ""), [folders, key, prefix, round]);

  const isWritable = useSource().canWrite && !rev && !query.backup;
  const isCreating = isWritable && query.tab === "new";
  const [detailRound, setDetailRound] = useState(0);
  const reloadTree = () => {
    folders.close("");
    setRound(round + 1);
  };
  const reload = () => {
    reloadTree();
    // An editor would lose its text.
    if (!isCreating && query.tab !== "edit") setDetailRound(detailRound + 1);
  };
  const select = (path: string, isFolder: boolean) => {
    if (isFolder) folders.open(path);
    const view = { tab: query.tab === "history" && query.tab, before: null, a: null, b: null, format: null };
    navigate(here({ key: !isFolder && path, prefix: isFolder && path, ...view }));
  };
  const top = folders.get(root);
  const failure = top?.pages.size === 0 ? top.error : undefined;
  return (
    <div class="page fill">
      <PageHead title="Keys">
        <MomentBadge query={query} />
        {root && (
          <a class="badge" href={here({ root: null })}>
            Below {keyName(root)} · show all
          </a>
        )}
        {folders.hasUnmeasured && (
          <button
            title="Reads every value below the open folders, with pauses that spare the cluster"
            onClick={() => folders.measure()}
          >
            Measure all sizes
          </button>
        )}
        {folders.measured !== null && (
          <span class="inline" role="status">
            <span class="spinner" /> Measuring… <span aria-hidden="true">{count(folders.measured)} keys</span>
          </span>
        )}
        {isWritable && (
          <a class="button" href={here({ tab: "new" })}>
            New key
          </a>
        )}
        <ReloadButton reload={reload} />
      </PageHead>
      <div class={`split ${key || isCreating ? "has-detail" : ""}`}>
        <section class="card list" aria-label="All keys">
          <div class="bar">
            <SearchField
              label="Search keys"
              value={text ?? ""}
              submit={(one) => navigate(here({ text: one }), { replace: !!text })}
            />
          </div>
          {text ? (
            <Matches key={round} query={query} />
          ) : failure ? (
            <div class="body">
              <Problem error={failure} retry={reload} />
              {failure.kind === "denied" && <PrefixChoice parameter="root" />}
            </div>
          ) : !top?.pages.size ? (
            <Loading />
          ) : rows.length === 0 ? (
            <Empty title={root ? "No key has this prefix" : "The store is empty"}>
              Keys appear here once they are written.
            </Empty>
          ) : (
            <>
              <div class="tree-head" aria-hidden="true">
                <span>Name</span>
                <span>Keys</span>
                <span class="size">Size</span>
              </div>
              <Tree rows={rows} folders={folders} selected={rowId(key ?? prefix ?? "", !key)} select={select} />
            </>
          )}
          {!text && <Command text={(folders.get(prefix ?? root) ?? top)?.command} />}
        </section>
        <section key={detailRound} class="card detail" aria-label="Selection">
          {isCreating ? (
            <NewKey
              folder={keyName(prefix ?? foldersOf(key ?? "").at(-1) ?? root)}
              back={here({ tab: null })}
              done={(path) => {
                navigate(here({ key: path, prefix: null, tab: null }), { replace: true });
                reloadTree();
              }}
            />
          ) : key ? (
            <KeyDetail
              key={key}
              path={key}
              query={query}
              back={here({ key: null, prefix: foldersOf(key).at(-1) })}
              isBeside
              deleted={reloadTree}
            />
          ) : (
            <FolderDetail key={prefix} prefix={prefix ?? root} />
          )}
        </section>
      </div>
    </div>
  );
}

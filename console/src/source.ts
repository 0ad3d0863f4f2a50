import { createContext } from "preact";
import { useContext } from "preact/hooks";

/** What the console shows. */
export interface Source {
  kind: "cluster" | "file" | "member" | "backup";
  name: string;
  canWrite: boolean;
  /** A cluster's backup, which the time machine can read too. */
  backup?: Source | null;
}

export const SourceContext = createContext<Source>({ kind: "file", name: "", canWrite: false });

export const useSource = (): Source => useContext(SourceContext);

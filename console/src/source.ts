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

/** What a cluster tells about itself. Both are empty until it has answered. */
export interface Identity {
  id: string;
  /** The names of its members. */
  names: string[];
}

export const SourceContext = createContext<Source>({ kind: "file", name: "", canWrite: false });

export const useSource = (): Source => useContext(SourceContext);

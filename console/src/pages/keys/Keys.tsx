import { onDemand } from "../../parts/onDemand.tsx";

export const Keys = onDemand("The tree of keys", async () => (await import("./KeyBrowser.tsx")).KeyBrowser);

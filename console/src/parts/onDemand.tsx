import type { FunctionComponent } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Loading, Problem } from "./Status.tsx";

/** A component whose script is loaded when it is first shown. */
export function onDemand<P extends object>(name: string, load: () => Promise<FunctionComponent<P>>) {
  let Ready: FunctionComponent<P> | undefined;
  return function OnDemand(props: P) {
    const [outcome, setOutcome] = useState<"loaded" | "failed">();
    useEffect(() => {
      load().then(
        (component) => {
          Ready = component;
          setOutcome("loaded");
        },
        () => setOutcome("failed"),
      );
    }, []);
    if (Ready) return <Ready {...props} />;
    if (outcome !== "failed") return <Loading text="Loading" />;
    // Browsers remember a failed import until the page is loaded again.
    return (
      <div class="body">
        <Problem error={{ kind: "script", message: `${name} could not be loaded.` }} retry={() => location.reload()} />
      </div>
    );
  };
}

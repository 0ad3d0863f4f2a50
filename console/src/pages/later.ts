// The pages that are loaded on demand. They share one script, because each request adds its headers.
export { KeyBrowser } from "./keys/KeyBrowser.tsx";
export { Kubernetes } from "./kubernetes/Kubernetes.tsx";
export { TimeMachine } from "./time/TimeMachine.tsx";

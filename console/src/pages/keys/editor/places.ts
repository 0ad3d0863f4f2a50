// Finds fields and errors in the syntax tree of YAML or JSON.
import { ensureSyntaxTree } from "@codemirror/language";
import type { EditorState } from "@codemirror/state";

type Node = NonNullable<ReturnType<typeof ensureSyntaxTree>>["topNode"];

/** A text that takes longer to parse counts as plain, so that the page stays responsive. */
const parseMilliseconds = 500;

const treeOf = (state: EditorState) => ensureSyntaxTree(state, state.doc.length, parseMilliseconds);

/** The position of the first syntax error. */
export function syntaxErrorIn(state: EditorState): number | null {
  const cursor = treeOf(state)?.cursor();
  while (cursor?.next()) {
    if (cursor.type.isError) return cursor.from;
  }
  return null;
}

/** The position that a message of the server starts with: `line 3, column 7: ` or `spec.ports[0].name: `. */
export function placeOf(state: EditorState, message: string): number | null {
  const [, line, column] = /^line (\d+), column (\d+): /.exec(message) ?? [];
  if (line === undefined) return follow(state, message).at(-1)?.from ?? null;
  const { from, to } = state.doc.line(Math.min(Math.max(Number(line), 1), state.doc.lines));
  return Math.min(from + Math.max(Number(column) - 1, 0), to);
}

/** The lines below `managedFields`. */
export function managedFieldsIn(state: EditorState): { from: number; to: number } | null {
  const field = follow(state, "metadata.managedFields:")[1];
  if (!field) return null;
  const from = state.doc.lineAt(field.from).to;
  const to = field.from + state.sliceDoc(field.from, field.to).trimEnd().length;
  return from < to ? { from, to } : null;
}

/** The fields and list items along a path that ends with a colon, as far as the text has them. */
function follow(state: EditorState, path: string): Node[] {
  const top = treeOf(state)?.topNode;
  const steps: Node[] = [];
  let rest = `.${path}`;
  for (let parent = top?.getChild("Document") ?? top; parent; parent = steps.at(-1)) {
    // Names may contain dots, as in app.kubernetes.io/name, so the longest match wins.
    const [match] = childrenOf(state, parent)
      .filter(({ step }) => rest.startsWith(step) && /[.[:]/.test(rest.charAt(step.length)))
      .sort((left, right) => right.step.length - left.step.length);
    if (!match) break;
    steps.push(match.node);
    rest = rest.slice(match.step.length);
  }
  return steps;
}

const collections = ["BlockMapping", "FlowMapping", "BlockSequence", "FlowSequence", "Object", "Array"];
const members = ["Pair", "Item", "Property", "Object", "Array", "String", "Number", "True", "False", "Null"];

/** The members of a node's value, each with its part of a path: `.name` or `[0]`. */
function childrenOf(state: EditorState, parent: Node): { step: string; node: Node }[] {
  const value = collections.includes(parent.name)
    ? parent
    : collections.map((name) => parent.getChild(name)).find(Boolean);
  const children = [];
  for (let node = value?.firstChild; node; node = node.nextSibling) {
    if (!members.includes(node.name)) continue;
    const key = node.getChild("Key") ?? node.getChild("PropertyName");
    const name = key && state.sliceDoc(key.from, key.to).replace(/^(["'])(.*)\1$/, "$2");
    const step: string = name === null ? `[${children.length}]` : `.${name}`;
    children.push({ step, node });
  }
  return children;
}

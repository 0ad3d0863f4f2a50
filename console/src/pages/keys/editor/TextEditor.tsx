import { foldEffect } from "@codemirror/language";
import { Compartment } from "@codemirror/state";
import { EditorView } from "@codemirror/view";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Notice, sentence } from "../../../parts/Status.tsx";
import rules from "./editor.css" with { type: "text" };
import { basics, supportFor } from "./extensions.ts";
import { languageOf } from "./language.ts";
import { showMistake } from "./mistake.ts";
import { managedFieldsIn, placeOf, syntaxErrorIn } from "./places.ts";

// The security policy forbids style elements. In a shadow root, CodeMirror uses constructed style sheets instead.
const sheet = new CSSStyleSheet();
sheet.replaceSync(rules as string);
document.adoptedStyleSheets.push(sheet);

const support = new Compartment();
const pauseMilliseconds = 400;
const foldKeys = navigator.userAgent.includes("Mac") ? "Cmd+Alt" : "Ctrl+Shift";

interface Props {
  /** Only the first text is read. After that, the editor reports its own through `type`. */
  text: string;
  type: (text: string) => void;
  /** Why the server has refused this text. */
  refusal: string | null;
  /** A hidden editor keeps its folds and its undo history, and takes the focus when it returns. */
  isHidden: boolean;
}

export function TextEditor({ text, type, refusal, isHidden }: Props) {
  const host = useRef<HTMLDivElement>(null);
  // A text keeps its language while a mistake makes it look like plain text.
  const [language, setLanguage] = useState(() => languageOf(text));
  const [view, setView] = useState<EditorView | null>(null);
  const [line, setLine] = useState<number | null>(null);
  const report = useRef(type);
  report.current = type;

  useLayoutEffect(() => {
    const root = host.current?.attachShadow({ mode: "open" });
    if (!root) return;
    root.adoptedStyleSheets = [sheet];
    const listener = EditorView.updateListener.of(({ docChanged, state }) => {
      if (docChanged) report.current(state.doc.toString());
    });
    const extensions = [basics, support.of(supportFor(language)), listener];
    const editor = new EditorView({ doc: text, root, parent: root, extensions });
    const managed = text.includes("managedFields") && managedFieldsIn(editor.state);
    if (managed) editor.dispatch({ effects: foldEffect.of(managed) });
    setView(editor);
    return () => editor.destroy();
    // eslint-disable-next-line hooks/exhaustive-deps -- CodeMirror owns the text from here on.
  }, []);

  const wasHidden = useRef(false);
  useLayoutEffect(() => {
    if (wasHidden.current && !isHidden) view?.focus();
    wasHidden.current = isHidden;
  }, [view, isHidden]);

  useLayoutEffect(() => {
    if (!view) return;
    const mark = (position: number | null, message: string) => {
      view.dispatch({ effects: showMistake.of(position === null ? null : { position, message }) });
      setLine(position === null ? null : view.state.doc.lineAt(position).number);
    };
    if (refusal !== null) {
      const position = placeOf(view.state, refusal);
      mark(position, sentence(withoutLine(refusal)));
      if (position !== null) moveTo(view, position);
      return () => mark(null, "");
    }
    const timer = setTimeout(() => {
      const isEmpty = text.trim() === "";
      mark(language && !isEmpty ? syntaxErrorIn(view.state) : null, `This is not valid ${language ?? ""}.`);
      setLanguage(isEmpty ? null : (languageOf(text) ?? language));
    }, pauseMilliseconds);
    return () => clearTimeout(timer);
  }, [view, text, language, refusal]);

  useEffect(() => view?.dispatch({ effects: support.reconfigure(supportFor(language)) }), [view, language]);

  return (
    <div class="text-editor" hidden={isHidden}>
      <div ref={host} class="text-frame" />
      <div class="text-status">
        <span role="status">
          {refusal === null && language && line !== null ? (
            <strong>{`Line ${line} is not valid ${language}`}</strong>
          ) : (
            (language ?? "Plain text")
          )}
        </span>
        <span class="text-keys">
          Tab leaves the editor.{language && ` ${foldKeys}+[ folds, ${foldKeys}+] unfolds.`}
        </span>
      </div>
      {refusal !== null && (
        <div role="alert">
          <Notice tone="bad">
            <strong>{line === null ? "This cannot be saved" : `Line ${line} cannot be saved`}</strong>
            <p>{sentence(withoutLine(refusal))}</p>
          </Notice>
        </div>
      )}
    </div>
  );
}

const withoutLine = (message: string) => message.replace(/^line \d+, column \d+: /, "");

/** A cursor inside a fold opens it. */
function moveTo(view: EditorView, position: number) {
  view.dispatch({ selection: { anchor: position }, effects: EditorView.scrollIntoView(position, { y: "center" }) });
}

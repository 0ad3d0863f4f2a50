// The parts of CodeMirror that the editor uses. Tab has no binding, so it moves the focus on.
import { defaultKeymap, history, historyKeymap, insertNewline } from "@codemirror/commands";
import { codeFolding, foldGutter, foldKeymap, syntaxHighlighting } from "@codemirror/language";
import { Prec, type Extension } from "@codemirror/state";
import { EditorView, highlightActiveLineGutter, highlightSpecialChars, keymap, lineNumbers } from "@codemirror/view";
import { tagHighlighter, tags } from "@lezer/highlight";
import { plural } from "../../../format.ts";
import { languages, type LanguageName } from "./language.ts";
import { mistakeField } from "./mistake.ts";

// When Chromium replaces colored text itself, it adds a style attribute, which the security policy forbids.
const typingOver = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    if (inputType !== "insertText" || data === null || view.composing || view.state.selection.main.empty) return false;
    view.dispatch(view.state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
    return true;
  },
});

export const basics: Extension = [
  lineNumbers(),
  highlightActiveLineGutter(),
  // CodeMirror's own list lacks some characters that change the direction of text.
  highlightSpecialChars({ addSpecialChars: /[\u202a-\u202c\u2068]/ }),
  history(),
  keymap.of([...defaultKeymap, ...historyKeymap]),
  typingOver,
  mistakeField,
  EditorView.lineWrapping,
  EditorView.contentAttributes.of({ "aria-label": "New value", tabindex: "0" }),
];

const colors = tagHighlighter([
  { tag: tags.propertyName, class: "member" },
  { tag: tags.string, class: "string" },
  { tag: [tags.number, tags.bool, tags.null], class: "literal" },
  { tag: tags.comment, class: "comment" },
]);

const folding = [
  codeFolding({
    preparePlaceholder: ({ doc }, { from, to }) => doc.lineAt(to).number - doc.lineAt(from).number,
    placeholderDOM: (_, onclick, lines: number) =>
      Object.assign(document.createElement("span"), {
        className: "fold",
        textContent: `${plural(lines, "line")} folded`,
        onclick,
      }),
  }),
  foldGutter({ openText: "▾", closedText: "▸" }),
  keymap.of(foldKeymap),
];

/** In plain text, Enter neither adds nor removes spaces. */
export const supportFor = (name: LanguageName): Extension =>
  name
    ? [languages[name], syntaxHighlighting(colors), folding]
    : Prec.high(keymap.of([{ key: "Enter", run: insertNewline, shift: insertNewline }]));

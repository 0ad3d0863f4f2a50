// Marks a line, and shows an error message below it.
import { StateEffect, StateField, type EditorState } from "@codemirror/state";
import { Decoration, EditorView, WidgetType } from "@codemirror/view";

export interface Mistake {
  position: number;
  message: string;
}

export const showMistake = StateEffect.define<Mistake | null>();

/** The mark follows its line through edits, until the next check replaces it. */
export const mistakeField = StateField.define<Mistake | null>({
  create: () => null,
  update(last, { effects, changes }) {
    const effect = effects.findLast((one) => one.is(showMistake));
    if (effect) return effect.value;
    return last && !changes.empty ? { ...last, position: changes.mapPos(last.position) } : last;
  },
  provide: (field) => [
    EditorView.decorations.compute([field], (state) => decorate(state, state.field(field))),
    EditorView.contentAttributes.from(field, (mistake) => ({ "aria-invalid": String(mistake !== null) })),
  ],
});

function decorate(state: EditorState, mistake: Mistake | null) {
  if (!mistake) return Decoration.none;
  const { from, to } = state.doc.lineAt(mistake.position);
  return Decoration.set([
    Decoration.line({ class: "mistaken" }).range(from),
    Decoration.widget({ widget: new Message(mistake.message), block: true, side: 1 }).range(to),
  ]);
}

class Message extends WidgetType {
  constructor(private readonly text: string) {
    super();
  }

  override eq(other: Message): boolean {
    return other.text === this.text;
  }

  toDOM(): HTMLElement {
    return Object.assign(document.createElement("div"), { className: "mistake", textContent: this.text });
  }
}

import { jsonLanguage } from "@codemirror/lang-json";
import { yamlLanguage } from "@codemirror/lang-yaml";

// The parser does not accept brackets or commas in a name without quotes. They are valid YAML, and managedFields is
// full of names like k:{"name":"web"}. So the parser reads a copy that has underscores in their place.
const plainName = /^[ -]*\w(?:[^:\n]|:(?=\S)){0,1000}(?=:\s)/gm;
const masked = (text: string) => text.replace(plainName, (name) => name.replace(/[[\]{},]/g, "_"));
const yaml = yamlLanguage.configure({
  wrap: (_, input, fragments, ranges) =>
    yamlLanguage.parser.startParse(masked(input.read(0, input.length)), fragments, ranges),
});

export const languages = { YAML: yaml, JSON: jsonLanguage };

/** Null is plain text. */
export type LanguageName = keyof typeof languages | null;

/** Recognizes JSON, and objects of Kubernetes in YAML. */
export function languageOf(text: string): LanguageName {
  if (/^\s*(\[\s*)?\{\s*"/.test(text) || (/^\s*[[{]/.test(text) && isJson(text))) return "JSON";
  return /^apiVersion: /m.test(text) && /^kind: /m.test(text) ? "YAML" : null;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

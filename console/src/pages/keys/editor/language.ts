import { jsonLanguage } from "@codemirror/lang-json";
import { yamlLanguage } from "@codemirror/lang-yaml";

export const languages = { YAML: yamlLanguage, JSON: jsonLanguage };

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

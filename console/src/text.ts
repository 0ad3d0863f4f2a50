// Keys are bytes. Here they are written as in a URL: all but letters, digits and /-._~ as %XX. So a key is safe in a
// query, and a prefix of the text that ends with a slash is a prefix of the bytes.

const hidden = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;
const strict = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export const hex = (code: number, digits = 2): string => code.toString(16).padStart(digits, "0");

function escape(character: string): string {
  const code = character.charCodeAt(0);
  return { 9: "\\t", 10: "\\n", 13: "\\r" }[code] ?? (code < 0x100 ? `\\x${hex(code)}` : `\\u${hex(code, 4)}`);
}

/** Escapes the characters that are invisible, or that make a text look like another one. Lines and tabs stay. */
export const visible = (text: string): string =>
  text.replace(hidden, (one) => ("\n\t".includes(one) ? one : escape(one)));

const encode = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => {
    const character = String.fromCharCode(byte);
    return /[\w/.~-]/.test(character) ? character : `%${hex(byte).toUpperCase()}`;
  }).join("");

/** The bytes of a part of a URL. */
export function bytesOf(encoded: string): Uint8Array {
  const ascii = encoded.replaceAll("+", " ").replace(/[^\0-\x7f]+/g, encodeURIComponent);
  const bytes = ascii.replace(/%([0-9a-f]{2})/gi, (_, digits: string) => String.fromCharCode(parseInt(digits, 16)));
  return Uint8Array.from(bytes, (character) => character.charCodeAt(0));
}

/** The one form of a key, however a URL wrote it. */
export const canonical = (encoded: string): string => encode(bytesOf(encoded));

export const keyOf = (text: string): string => encode(new TextEncoder().encode(text));

/** Reads a key that a user typed. \xNN stands for a byte, as in {@link keyName}. */
export const typedKey = (text: string): string => canonical(keyOf(text).replace(/%5Cx([0-9a-f]{2})/gi, "%$1"));

/** A key for people: one line, with escapes for bytes that are not text. */
export function keyName(key: string): string {
  if (!key.includes("%")) return key;
  const bytes = bytesOf(key);
  let text = "";
  for (let at = 0; at < bytes.length;) {
    const first = bytes[at] ?? 0;
    const length = first < 0xc0 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
    try {
      text += strict.decode(bytes.subarray(at, at + length));
      at += length;
    } catch {
      text += `\\x${hex(first)}`;
      at++;
    }
  }
  return text.replace(hidden, escape);
}

/** Whether a key sorts before another one. */
export function isBefore(left: string, right: string): boolean {
  const [a, b] = [bytesOf(left), bytesOf(right)];
  const at = a.findIndex((byte, index) => byte !== b[index]);
  return at < 0 ? a.length < b.length : (a[at] ?? 0) < (b[at] ?? -1);
}

/** The folders that contain a key, from the top. A folder contains itself. */
export const foldersOf = (key: string): string[] =>
  [...key.matchAll(/\//g)].map(({ index }) => key.slice(0, index + 1));

import { useEffect, useState } from "preact/hooks";
import { Icon } from "./Icon.tsx";

const shownMax = 2000;

export function CopyButton({ text, label }: { text: string; label: string }) {
  const [isCopied, setCopied] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setCopied(false), 1500);
    return () => clearTimeout(timer);
  }, [isCopied]);
  const copy = () =>
    void navigator.clipboard.writeText(text).then(
      () => setCopied(true),
      () => undefined,
    );
  return (
    <button class="quiet" title={label} aria-label={isCopied ? "Copied" : label} onClick={copy}>
      <Icon name={isCopied ? "check" : "copy"} />
    </button>
  );
}

/** A short word does not wrap after its dashes. A long list of endpoints is clipped, so that it hides no other word. */
function shownWord(word: string) {
  if (word.startsWith("--endpoints="))
    return (
      <span class="clipped endpoints" title={word}>
        {word}
      </span>
    );
  return word.length > 1 && word.length < 36 ? <span>{word}</span> : word;
}

/** A line for a shell. The server has quoted it. */
export function Command({ text }: { text: string | null | undefined }) {
  if (!text) return null;
  return (
    <div class="command">
      <code>
        {text.slice(0, shownMax).split(/( )/).map(shownWord)}
        {text.length > shownMax && "…"}
      </code>
      <CopyButton text={text} label="Copy the command" />
    </div>
  );
}

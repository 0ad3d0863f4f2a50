import { Icon, type IconName } from "./Icon.tsx";

export type Shortcut = [icon: IconName, text: string, link: string];

/** Links to other views, each named by what it answers. */
export function Shortcuts({ links }: { links: Shortcut[] }) {
  return (
    <ul class="links questions">
      {links.map(([icon, text, link]) => (
        <li key={text}>
          <a href={link}>
            <Icon name={icon} />
            <span class="grow">{text}</span>
            <Icon name="chevron" />
          </a>
        </li>
      ))}
    </ul>
  );
}

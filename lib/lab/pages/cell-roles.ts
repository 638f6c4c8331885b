/** The tags that give a code cell a role in apps and reports, and their controls. */
import { declaredIn } from "../cell-parameters.ts";
import type { CellView } from "../messages.ts";
import { element } from "./dom.ts";

type TaggedCell = Pick<CellView, "type" | "source" | "tags">;

const ROLES = [
  { tag: "parameters", name: "Parameters" },
  { tag: "key-chart", name: "Key chart" },
] as const;

export const isRole = (tag: string): boolean => ROLES.some((role) => role.tag === tag);

export const EXAMPLE_PARAMETER = "let nodes = 5; // 3 to 9";

/** Returns the label of a cell's roles, which is empty if it has none. */
export function roleLabel({ source, tags }: TaggedCell): string {
  const label = ROLES.flatMap(({ tag, name }) => (tags.includes(tag) ? name : [])).join(" · ");
  const lacksParameters = tags.includes("parameters") && declaredIn(source).length === 0;
  return lacksParameters ? `${label}: none yet. Write one per line, as in ${EXAMPLE_PARAMETER}` : label;
}

/** Returns a menu item for each role, which gives it to the selected cell or takes it away. */
export const roleButtons = (selected: TaggedCell | undefined, toggle: (tag: string) => void): HTMLElement[] =>
  ROLES.map(({ tag, name }) =>
    element(
      "button",
      {
        type: "button",
        title: "Applies to the selected code cell",
        disabled: selected?.type !== "code",
        popovertarget: "menu",
        on: { click: () => toggle(tag) },
      },
      `${selected?.tags.includes(tag) ? "Unmark" : "Mark"} as ${name.toLowerCase()}`,
    ),
  );

/** Arranges the commands in `protolab --help` by their purpose. The first group has those of the main job. */
import { Command, Help, type Option } from "commander";

const GROUPS: Readonly<Record<string, readonly string[]>> = {
  "Start here:": ["lab", "sweep", "simulate", "derive", "notebook", "new"],
  "Test a formula:": ["holds", "model", "explain"],
  "Compare and plan:": ["difference", "crossover", "best", "sensitivity", "size", "place", "day"],
  "Use your measurements:": ["fit", "import"],
  "Look up:": ["protocols", "products", "models", "cite"],
  "Share results:": ["export", "archive", "site"],
  "Run on more machines, or in other tools:": ["worker", "collect", "kernel", "mcp"],
  "Check protocols and accuracy:": ["check", "reproduce"],
};

const ORDER = Object.values(GROUPS).flat();

export function groupOf(name: string): string {
  const group = Object.keys(GROUPS).find((heading) => GROUPS[heading].includes(name));
  if (group === undefined) throw new TypeError(`the command ${name} belongs to no group of the help`);
  return group;
}

/** Lists the groups and their commands in the order above, and options as they were declared. */
export function groupItems<Item extends Command | Option>(
  _: Item[],
  visible: Item[],
  groupAt: (item: Item) => string,
): Map<string, Item[]> {
  const rankOf = (item: Item): number => (item instanceof Command ? ORDER.indexOf(item.name()) : 0);
  const sorted = [...visible].sort((a, b) => rankOf(a) - rankOf(b));
  return new Help().groupItems(sorted, sorted, groupAt);
}

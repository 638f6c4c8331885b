/** Writes the scripts from which Explore's page loads the descriptions of its systems. */
import type { ExploredSystem, ListedSystem } from "../explore/knobs.ts";
import { LOADED_CALLBACK, SYSTEM_LIST } from "../messages.ts";
import type { Pages } from "./pages.ts";

/** Returns the systems that the pages' worker has. */
export const systemsOf = (pages: Pages): readonly ExploredSystem[] =>
  JSON.parse(pages["systems.json"]) as ExploredSystem[];

const pathOf = (name: string): string => `systems/${name}.js`;
const scriptOf = (name: string, content: object): string =>
  `${LOADED_CALLBACK}(${JSON.stringify(name)},${JSON.stringify(content)});\n`;

/** The path of the script that lists all systems. */
export const LIST_SCRIPT = pathOf(SYSTEM_LIST);

export function listScript(systems: readonly ListedSystem[]): Pages {
  const list = systems.map(({ id, title, topic, axis }) => ({ id, title, topic, axis }));
  return { [LIST_SCRIPT]: scriptOf(SYSTEM_LIST, list) };
}

/** Returns one script for each system and one that lists them all, keyed by path. */
export function systemScripts(pages: Pages): Pages {
  const systems = systemsOf(pages);
  const each = systems.map((system) => [pathOf(system.id), scriptOf(system.id, system)]);
  return { ...Object.fromEntries(each), ...listScript(systems) };
}

/** Assembles the scripts through which a page loads systems on demand. `build-worker.ts` builds their code. */
import { refuseUnknown } from "../../core/errors.ts";
import type { ExploredSystem } from "../explore/knobs.ts";
import { type LoadedPart, PART_CALLBACK, SYSTEM_LIST } from "../messages.ts";
import type { Pages } from "./pages.ts";

export interface WorkerParts {
  readonly systems: readonly ExploredSystem[];
  /** Pieces of code, by name. Several parts may share one. */
  readonly chunks: Readonly<Record<string, string>>;
  /** For each part, the names of its chunks in the order in which they must run. */
  readonly needs: Readonly<Record<string, readonly string[]>>;
}

const parsed = new WeakMap<Pages, WorkerParts>();

export function partsOf(pages: Pages): WorkerParts {
  const parts = parsed.get(pages) ?? (JSON.parse(pages["parts.json"]) as WorkerParts);
  parsed.set(pages, parts);
  return parts;
}

/**
 * Returns the code of a worker that has the given parts.
 *
 * @throws UsageError for an unknown part
 */
export function workerScript(pages: Pages, names: readonly string[]): string {
  const { chunks, needs } = partsOf(pages);
  refuseUnknown("lab", "system", names, Object.keys(needs));
  const wanted = new Set(names.flatMap((name) => needs[name]));
  return [pages["explore-worker.js"], ...[...wanted].map((name) => chunks[name])].join("");
}

/**
 * Returns the scripts that describe the systems to a page, keyed by path.
 *
 * @param withCode whether to include the worker's code, which a page needs if no server assembles it
 */
export function systemScripts(pages: Pages, withCode: boolean): Pages {
  const { systems, chunks, needs } = partsOf(pages);
  const script = (name: string, part: LoadedPart): [string, string] => [
    `systems/${name}.js`,
    `${PART_CALLBACK}(${JSON.stringify(name)},${JSON.stringify(part)});\n`,
  ];
  const parts = Object.entries(needs).map(([name, needed]) => {
    const system = systems.find(({ id }) => id === name);
    const code = withCode ? needed.map((chunk) => chunks[chunk]) : [];
    return script(name, { code, ...(system === undefined ? {} : { system }) });
  });
  const list = systems.map(({ id, title, topic, axis }) => ({ id, title, topic, axis }));
  return Object.fromEntries([...parts, script(SYSTEM_LIST, { code: [], list })]);
}

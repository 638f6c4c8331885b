/** Finds the cells that an app does not run, so that moving a slider never writes to disk. */
import { cellParts, typescript } from "../cell-names.ts";
import { inOrder, joinedNames, suppliersOf } from "../dependencies.ts";
import type { WrittenCode } from "../messages.ts";

const WRITERS = /\.(?:export|save)$|\b(?:exportFigures|(?:write|append)File\w*|createWriteStream)$/;

/** Replaces each call that writes a file with a number. A simulated process may call a `save` of the user's model. */
function withoutWrites(source: string): string {
  let rest = source;
  typescript.parse(source).iterate({
    enter({ name, from, to, node }) {
      const isWrite = name === "CallExpression" && WRITERS.test(source.slice(from, node.firstChild?.to));
      if (isWrite) rest = rest.slice(0, from) + "0".padEnd(to - from) + rest.slice(to);
      return !isWrite && node.getChild("Star") === null;
    },
  });
  return rest;
}

/** Maps each cell that writes files to null, and each cell that needs a skipped one to the name that links them. */
export function skippedCells(cells: readonly WrittenCode[]): ReadonlyMap<string, string | null> {
  const sources = cells.map(({ source }) => withoutWrites(source));
  const names = inOrder(sources.map((source) => joinedNames(cellParts(source))));
  const skipped = new Map<string, string | null>();
  for (const [i, { id, source }] of cells.entries()) {
    const [, name] = suppliersOf(names.slice(0, i), names[i]).find(([at]) => skipped.has(cells[at].id)) ?? [];
    if (source !== sources[i]) skipped.set(id, null);
    else if (name !== undefined) skipped.set(id, name);
  }
  return skipped;
}

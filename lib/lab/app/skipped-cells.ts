/** Finds the cells that an app does not run, so that moving a slider never writes to disk. */

import type { FileUse } from "../../notebook/out-of-date.ts";
import { cellParts, typescript } from "../cell-names.ts";
import { inOrder, joinedNames, suppliersOf } from "../dependencies.ts";
import type { WrittenCode } from "../messages.ts";

const WRITERS = /\.(?:export|save)$|\b(?:exportFigures|(?:write|append)File\w*|createWriteStream)$/;

/** Whether a cell that has not run yet would write. A simulated process may call a `save` of the user's model. */
function callsWriter(source: string): boolean {
  let isFound = false;
  typescript.parse(source).iterate({
    enter({ name, from, node }) {
      isFound ||= name === "CallExpression" && WRITERS.test(source.slice(from, node.firstChild?.to));
      return node.getChild("Star") === null;
    },
  });
  return isFound;
}

/** Why the result of a cell may not follow the sliders. An app still runs a cell that only `lags`. */
export type Hindrance = { readonly is: "writes" | "lags" } | { readonly is: "needs"; readonly name: string };

/** Finds the cells that write files, those that need their variables, and those that may use their files. */
export function hindrancesOf(cells: readonly (WrittenCode & FileUse)[]): ReadonlyMap<string, Hindrance> {
  const names = inOrder(cells.map(({ source }) => joinedNames(cellParts(source))));
  const found = new Map<string, Hindrance>();
  for (const [i, { id, source, files = {}, writes }] of cells.entries()) {
    const suppliers = suppliersOf(names.slice(0, i), names[i]).filter(([at]) => found.has(cells[at].id));
    const [, name] = suppliers.find(([at]) => found.get(cells[at].id)?.is !== "lags") ?? [];
    const readsData = Object.keys(files).some((path) => !/\.[cm]?[jt]s$/.test(path));
    if (writes || callsWriter(source)) {
      found.set(id, { is: "writes" });
      // Passing a result to a function that saves it does not change it.
      names[i] = { ...names[i], changes: names[i].assigns };
    } else if (name !== undefined) found.set(id, { is: "needs", name });
    else if (suppliers.length > 0 || (readsData && found.size > 0)) found.set(id, { is: "lags" });
  }
  return found;
}

/** `protolab import traces`: builds the description of a deployment from distributed traces. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { show, UsageError, unknownName } from "../../../lib/core/errors.ts";
import { quoted } from "../../../lib/core/shell-word.ts";
import { hasExtension } from "../../../lib/core/words.ts";
import { saveDocument } from "../../../lib/files/output-folder.ts";
import { importTraces } from "../../../lib/scenario/import-traces.ts";
import { readSeed } from "../../../lib/scenario/settings/run-settings.ts";
import { checkOutputFile } from "./output-paths.ts";
import { defined, readWorkers } from "./run-flags.ts";
import { print, type Terminal } from "./terminal.ts";

export interface ImportFlags
  extends Readonly<Partial<Record<"facts" | "rate" | "out" | "seed" | "workers", string>>> {
  readonly json?: boolean;
}

export async function importFiles(
  terminal: Terminal,
  kind: string,
  paths: readonly string[],
  flags: ImportFlags,
): Promise<number> {
  if (kind !== "traces") throw unknownName("import", "kind", kind, ["traces"]);
  const { facts, rate, out } = flags;
  if (out !== undefined && !hasExtension(out, ".json"))
    throw new UsageError(`import: --out must end in .json, got ${show(out)}`);
  if (
    out !== undefined &&
    [facts, ...paths].some((input) => input !== undefined && resolve(input) === resolve(out))
  )
    throw new UsageError(`import: --out must not be one of the input files, got ${show(out)}`);
  checkOutputFile(out);
  const seed = readSeed("import", flags.seed) ?? undefined;
  const workers = readWorkers("import", flags.workers);
  const result = await importTraces(paths, {
    ...defined({ facts, rate, seed, workers }),
    signal: terminal.signal,
  });
  const files = out === undefined ? [] : [await result.save(out)];
  const notes = [
    out === undefined
      ? "No description was written. Use --out FILE.json to write one."
      : `Wrote ${out}. Next: npx protolab simulate ${quoted(out)} rate=${Number((2 * result.rate).toPrecision(2))}/s`,
  ];
  if (facts === undefined) {
    const template = out?.replace(/\.json$/i, ".facts.json") ?? "facts.json";
    const isNew = !existsSync(template);
    if (isNew) saveDocument(template, `${JSON.stringify(result.facts, null, 2)}\n`, null);
    files.push(...(isNew ? [template] : []));
    const state = isNew
      ? `Wrote the template ${template}.`
      : `${template} exists, and was neither read nor replaced.`;
    notes.push(
      `${state} Fill in the limits, remove "guessed" once you have checked it, and import again with --facts.`,
    );
  }
  return print(terminal, flags, { ...result.toJSON(), files }, () => [
    String(result),
    "",
    String(result.table()),
    "",
    ...notes,
  ]);
}

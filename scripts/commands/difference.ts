/** `protolab difference NAME --design KEY=VALUE --design KEY=VALUE`: which design is faster, and by how much. */
import { show, UsageError } from "../../lib/core/errors.ts";
import { canonicalJson } from "../../lib/core/system.ts";
import type { SimulateInput } from "../../lib/scenario/input.ts";
import { readWorkers } from "../../lib/scenario/simulation/report.ts";
import { compareDesigns } from "../../lib/study/paired/designs.ts";
import { progressOf } from "./progress.ts";
import { protocolArgument } from "./protocol-argument.ts";
import type { RunFlags } from "./shared-options.ts";
import type { Terminal } from "./terminal.ts";
import { readVaried, replaced, runOf } from "./varied-input.ts";

export interface DifferenceFlags extends RunFlags {
  readonly set: readonly string[];
  readonly design: readonly string[];
  readonly fault?: readonly string[];
}

const WHERE = "difference";

/** Simulates all designs under the same load and prints their differences. */
export async function difference(terminal: Terminal, name: string, flags: DifferenceFlags): Promise<number> {
  const { set, design: texts, fault } = flags;
  if (texts.length < 2)
    throw new UsageError(
      `${WHERE}: two designs are needed, such as --design policy=random --design policy=d-choices, got ${texts.length}`,
    );
  const designs = new Map<string, SimulateInput>();
  for (const text of texts) {
    if (designs.has(text)) throw new UsageError(`${WHERE}: designs must differ, got ${show(text)} twice`);
    designs.set(text, await readDesign(name, set, text, fault));
  }
  const [first] = designs.values();
  const odd = [...designs].find(
    ([, { workload }]) => canonicalJson(workload) !== canonicalJson(first.workload),
  );
  if (odd !== undefined)
    throw new UsageError(`${WHERE}: all designs must have the same load, got another for ${show(odd[0])}`);
  const progress = progressOf(terminal, flags.quiet ?? false);
  if (first.seedChosen) progress.note(`seed ${first.seed} (chosen)`);
  const workers = readWorkers(WHERE, flags.workers);
  const found = await compareDesigns(
    Object.fromEntries([...designs].map(([text, { system }]) => [text, system])),
    {
      workload: first.workload,
      ...runOf(first),
      signal: terminal.signal,
      onProgress: ({ done, total }) =>
        progress.update(done / Math.max(1, total), `replication ${done} of about ${total}`),
      ...(workers === undefined ? {} : { workers }),
    },
  );
  progress.end();
  if (flags.json) terminal.out(`${JSON.stringify(found, null, 2)}\n`);
  else terminal.out(`${found.sentences().join("\n")}\n\n${found.table()}\n`);
  return 0;
}

/** `policy=d-choices choices=3`, with another protocol in front if it has one: `zab nodes=5`. */
async function readDesign(
  name: string,
  set: readonly string[],
  text: string,
  fault: readonly string[] | undefined,
): Promise<SimulateInput> {
  const words = text.trim().split(/\s+/);
  const isNamed = words[0] !== "" && !words[0].includes("=");
  const system = await protocolArgument(isNamed ? words[0] : name);
  return readVaried(WHERE, system, replaced(set, isNamed ? words.slice(1) : words), fault);
}

/** `protolab explain`: the events of one request. */

import { readRequestChoice } from "../../../lib/analyses/sweep/explanation.ts";
import { show, UsageError } from "../../../lib/core/errors.ts";
import { readSettings } from "../../../lib/core/settings/setting-texts.ts";
import { scenario } from "../../../lib/scenario/scenario.ts";
import { chooseSeed, readSeed } from "../../../lib/scenario/settings/run-settings.ts";
import { study } from "../../../lib/study/study.ts";
import { checkOutputFile } from "./output-paths.ts";
import { protocolArgument } from "./protocol-argument.ts";
import { defined, readWorkers } from "./run-flags.ts";
import type { ScenarioFlags } from "./shared-options.ts";
import { print, type Terminal } from "./terminal.ts";

export interface ExplainFlags extends ScenarioFlags {
  readonly request?: string;
  readonly diagram?: string;
}

export async function explain(terminal: Terminal, given: string, flags: ExplainFlags): Promise<number> {
  const request = readRequestChoice("explain", flags.request);
  checkOutputFile(flags.diagram);
  if (flags.diagram !== undefined && !/\.(svg|png|pdf|html)$/i.test(flags.diagram))
    throw new UsageError(
      `explain: --diagram must end with .svg, .png, .pdf, or .html, got ${show(flags.diagram)}`,
    );
  const settings = readSettings("explain", "--set", flags.set);
  const target = study(scenario(await protocolArgument(given), settings, flags.fault));
  const seed = readSeed("explain", settings.seed) ?? chooseSeed();
  const workers = readWorkers("explain", flags.workers);
  const result = await target.run({ seed, ...defined({ workers }), signal: terminal.signal });
  terminal.signal.throwIfAborted();
  if (settings.seed === undefined && !flags.quiet) terminal.err(`seed ${seed} (chosen)\n`);
  const explanation = result.point({}).explain(defined({ request }));
  const files = flags.diagram === undefined ? [] : ["", await explanation.diagram().save(flags.diagram)];
  return print(terminal, flags, explanation, () => [String(explanation), ...files]);
}

/** Completes the input of a simulation that consists of processes. */
import { Memo } from "../../core/collections/memo.ts";
import { UsageError } from "../../core/errors.ts";
import { silently } from "../../core/silently.ts";
import { digestOf } from "../../core/spec/origin.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { STAY_KEY } from "../../protocols/process-protocol.ts";
import { sharedValue } from "../../protocols/process-settings.ts";
import { currentCode, probedProtocol } from "../../runs/code/protocol-code.ts";
import { LENGTH_KEYS, sharedValueKey } from "../../simulation/profile.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import type { SimulateInput } from "../input.ts";

const LONE_USER = {
  process: "closed",
  clients: 1,
  think: { distribution: "deterministic", value: 0 },
} as const;
const PROBE = { seed: 1, operations: 20, maxEvents: 5e4, history: "off" } as const;

const stays = new WeakMap<AnyProtocol, Memo<number>>();

let lastCode: readonly [text: string, digest: number] = ["", 0];

/** Tells apart the values that a simulation's variables have had. */
function digestOfCode(name: string): number {
  const text = currentCode(name) ?? "";
  if (text !== lastCode[0]) lastCode = [text, digestOf(text)];
  return lastCode[1];
}

/** Measures how long an arrival takes without others, so that runs can be made long enough to outlast it. */
function stayOf(system: SystemSpec, workload: WorkloadSpec): number {
  let sum = 0;
  let count = 0;
  const completion = (_commit: number, latency: number): void => {
    sum += latency;
    count++;
  };
  const alone = { ...workload, arrivals: LONE_USER, timeout: null };
  try {
    silently(() =>
      simulateRun(probedProtocol(system), { ...system, faults: [] }, alone, { ...PROBE, completion }),
    );
  } catch {
    // The study's own runs report any error.
  }
  return count === 0 ? 0 : Number((sum / count).toPrecision(2));
}

/** Gives the system the values of the declared shared settings, and hides the shared settings that do not apply. */
export function withProcessFacts(input: SimulateInput): SimulateInput {
  const { protocol, system, workload } = input;
  const { processes, name } = protocol;
  if (processes === undefined) return input;
  if (!processes.hasNodes && system.faults?.length)
    throw new UsageError(
      `${name}: faults need processes on nodes; start some with sim.eachNode or sim.onNode`,
    );
  const used = input.used.filter((one) => one.name !== undefined || processes.sharedKeys.includes(one.key));
  const values = used.flatMap(({ key, name, text, default: isDefault }) =>
    processes.declared.includes(key) || (LENGTH_KEYS.includes(key) && name === undefined && !isDefault)
      ? [[sharedValueKey(key), sharedValue(key, text)]]
      : [],
  );
  const stated = { ...system, settings: { ...system.settings, ...Object.fromEntries(values) } };
  if (!processes.hasArrivals || processes.isProbe) return { ...input, used, system: stated };
  const known = stays.get(protocol) ?? new Memo<number>(1024);
  stays.set(protocol, known);
  const stay = known.get(JSON.stringify([stated, digestOfCode(name)]), () => stayOf(stated, workload));
  return { ...input, used, system: { ...stated, settings: { ...stated.settings, [STAY_KEY]: stay } } };
}

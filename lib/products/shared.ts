/** Omissions, conditions, and spellings that several products share. */
import { meanOf } from "../core/distributions.ts";
import type { FaultSpec } from "../core/spec/fault-types.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import type { Assignments, Omission, ProductQuestion, SettingLookup } from "./product.ts";

export const hasFault = ({ system }: ProductQuestion, test: (fault: FaultSpec) => boolean): boolean =>
  system.faults?.some(test) ?? false;

/** Whether a crashed node comes back. */
export const hasRestart = (question: ProductQuestion): boolean =>
  hasFault(
    question,
    ({ fault, when }) => fault === "crash" && (when.times === "random" || when.lasts !== null),
  );

/** Whether a fault can make `node` unreachable. With `null`, any node counts. */
function loses(fault: FaultSpec, node: number | null): boolean {
  if (fault.fault === "partition" || fault.fault === "cut") return true;
  if (fault.fault !== "crash" && fault.fault !== "pause" && fault.fault !== "isolation") return false;
  return node === null || typeof fault.node !== "number" || fault.node === node;
}

export const mayLose = (question: ProductQuestion, node: number | null): boolean =>
  hasFault(question, (fault) => loses(fault, node));

/** Declares that the disk writes of a typed builder's system take no time unless the user describes a disk. */
export const instantDisk = (waits: (setting: SettingLookup) => boolean): Omission => ({
  what: "the disk of a typed builder",
  code: "instant-disk",
  effect: "its writes take no time until you give it a disk, so write latencies are lower bounds",
  when: ({ system, workload, setting }) =>
    hasClients(workload) &&
    workload.reads < 1 &&
    setting("fsync") === "" &&
    ![system, ...(system.machines ?? [])].some(({ disk }) => disk) &&
    waits(setting),
});

/** Mean payload in bytes from which the CPU time per byte matters. */
const LARGE_PAYLOAD = 10_000;

/** Declares that a product has no measured cost per byte. `fitted` names it if `fit` can measure that cost. */
export const freeBytes = (fitted?: string): Omission => ({
  what: "the CPU time per byte",
  code: "free-bytes",
  effect: `with payloads of 10 kB or more, latencies are lower bounds until you set cpuPerByte${fitted === undefined ? "" : ` or run fit ${fitted} with large=FILE`}`,
  when: ({ system, workload }) => system.cpu.perByte === 0 && meanOf(workload.payload) >= LARGE_PAYLOAD,
});

/** A payload counts as larger than a measured one above this ratio, so that 10 KiB is close enough to 10 kB. */
const BEYOND_MEASURED = 1.5;

/** Declares that the `cpuPerByte` in a product's costs rests on payloads of at most `largest` bytes. */
export const extrapolatedBytes = (costs: Assignments, largest: number): Omission => ({
  what: "the measured cost of larger payloads",
  effect: `cpuPerByte was measured up to ${largest < 1e6 ? `${largest / 1e3} kB` : `${largest / 1e6} MB`}, so the latency of larger payloads is extrapolated unless you set it`,
  when: ({ system, workload }) =>
    system.cpu.perByte === Number.parseFloat(costs["cpuPerByte"]) &&
    meanOf(workload.payload) > BEYOND_MEASURED * largest,
});

/** Mean payload in bytes from which the values account for most of the measured traffic. */
const VALUES_DOMINATE = 4000;

/**
 * Declares that the traffic of small values, or of an idle product, depends on details of the wire.
 * @param product the name that `fit` takes
 * @param details the product's own omissions, as the end of a list
 */
export const smallMessages = (product: string, details: string): Omission => ({
  what: `separate TCP acknowledgments, ${details}`,
  code: "small-messages",
  effect: `with payloads under 4 kB or no clients, real traffic and the throughput of a busy link can be much higher or lower; to match one measurement, add its settings to npx protolab fit ${product} headerBytes --to sentDataRate=MEASURED`,
  when: ({ workload, countsTraffic, hasBusyLink, setting }) =>
    (hasBusyLink || (countsTraffic && setting("headerBytes") === "")) &&
    (!hasClients(workload) || meanOf(workload.payload) < VALUES_DOMINATE),
});

/** Declares that a product keeps acknowledged writes in memory, which the simulation treats as durable. */
export const unsyncedWrites = (cause: string, applies: (question: ProductQuestion) => boolean): Omission => ({
  what: "the loss of unsynced writes in a crash",
  effect: `with ${cause}, a restarted node keeps writes that the real one may lose`,
  when: (question) => hasRestart(question) && applies(question),
});

/** Returns a function that rewrites the spellings of a boolean, in any letter case, as `on` or `off`. */
export const booleanAs =
  (on: string, off: string) =>
  (value: string): string => {
    const text = value.toLowerCase();
    if (/^(?:on|t|tr|tru|true|y|ye|yes|1)$/.test(text)) return on;
    return /^(?:of|off|f|fa|fal|fals|false|n|no|0)$/.test(text) ? off : text;
  };

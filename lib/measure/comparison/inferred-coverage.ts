/** Infers the features that a formula omits from the settings that it reads. */
import { type Feature, isActive } from "../../core/spec/features.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { unrepresented } from "../../protocols/declarations.ts";
import { simulatedMetrics } from "../metrics/computed-metrics.ts";
import { loadInfo } from "../metrics/load-metrics.ts";
import { GENERAL_NAMES } from "../metrics/metrics.ts";
import { settingOfInput } from "./bound-inputs.ts";
import type { ComparableModel, CompareSpec } from "./comparison.ts";

const CLOSED_LOOP = [
  "queueing",
  "non-Poisson arrivals",
  "requests timed by replies",
  "users who share a batch",
  "users in step at several disks",
] as const;
const LINK = ["egress bandwidth", "ingress bandwidth"] as const;
const SIZES = ["payload size", "headers", "framing"] as const;
const RANDOM_DELAY = ["jitter", "overtaken appends"] as const;

/** The features that a formula is taken to cover if it reads a setting, or has an input of this name. */
const COVERED_BY: Readonly<Record<string, readonly Feature[]>> = {
  rate: ["queueing"],
  load: ["queueing"],
  users: CLOSED_LOOP,
  payload: ["payload size"],
  readShare: ["reads", "reads that bypass the log"],
  keys: ["interfering commands", "long chains of dependencies"],
  bandwidth: LINK,
  egress: LINK,
  ingress: LINK,
  siteBandwidth: ["bandwidth between sites"],
  headerBytes: ["headers"],
  tcpWindow: ["TCP window"],
  packetLoss: ["packet loss"],
  timeout: ["client timeout"],
  jitter: RANDOM_DELAY,
  roundTrip: RANDOM_DELAY,
  meanRoundTrip: RANDOM_DELAY,
  pathDelay: [...RANDOM_DELAY, "unequal links", "delays by pair of nodes", "delay of messages"],
  clientDelay: ["client distance"],
  windowDelay: ["TCP window"],
  packetFactor: ["framing"],
  meanBatch: ["batching", "batches of a busy leader"],
  roundTrips: [...RANDOM_DELAY, "unequal links"],
  cpuSend: ["cpu"],
  cpuReceive: ["cpu"],
  cpuPerByte: ["cpu"],
  serviceTime: ["cpu"],
  demands: ["cpu"],
  cpuRequest: ["cost of requests"],
  cpuReply: ["cost of requests"],
  cores: ["cores"],
  cpuDelay: ["delay of messages"],
  requestDelay: ["delay of requests"],
  cpuExecute: ["cost of execution"],
  fsync: ["disk"],
  diskBandwidth: ["disk bandwidth"],
  batchMax: ["batching", "batches of a busy leader"],
  batchDelay: ["batch delay"],
  pipeline: ["limited pipeline", "a short pipeline behind a disk"],
  heartbeatInterval: ["heartbeats"],
  idleCpu: ["heartbeats"],
  idleLink: ["heartbeats"],
};

/** Whether a model of requests declares no features and reads no system, as equations and textbook formulas do. */
export const hasInferredCoverage = ({ model, map }: CompareSpec): boolean =>
  (model.covers ?? model.ignores ?? model.fromSystem) === undefined &&
  !("represents" in model) &&
  simulatedMetrics(map.map(({ reference }) => reference)).some(
    ({ measure }) => [...GENERAL_NAMES, "capacity"].includes(measure) || loadInfo(measure),
  );

/** Returns the verb for a model's omissions. A formula that declares none may cover them by its own constants. */
export const omissionVerb = ({ covers, ignores, fromSystem }: ComparableModel): string =>
  (covers ?? ignores ?? fromSystem) === undefined ? "does not read the settings for" : "ignores";

/** Returns the active features for which a formula reads no setting. */
export function unreadFeatures(
  { map }: CompareSpec,
  names: readonly string[],
  system: SystemSpec,
  workload: WorkloadSpec,
): Feature[] {
  const covers = names.flatMap((name) => [
    ...(COVERED_BY[name] ?? []),
    ...(COVERED_BY[settingOfInput(name)] ?? []),
  ]);
  // On a network of one site, `rtt` is also the distance of the clients.
  const isEndToEnd = map.some(({ reference }) => reference.measure === "clientLatency");
  if (isEndToEnd && names.includes("rtt") && system.network.sites.length === 1)
    covers.push("client distance");
  // In a count of bytes, sizes matter whatever the bandwidth is.
  const sizes = map.some(({ reference }) =>
    ["size", "bandwidth"].includes(String(loadInfo(reference.measure)?.dimension)),
  )
    ? SIZES.filter((one) => !covers.includes(one) && isActive(one, system, workload))
    : [];
  // Sizes cost nothing on unlimited links.
  if (
    system.cpu.perByte === 0 &&
    system.disk?.bandwidth == null &&
    system.network.siteLinks === undefined &&
    !LINK.some((one) => isActive(one, system, workload))
  )
    covers.push("payload size", "headers");
  const omitted = (more: readonly Feature[]): Feature[] =>
    unrepresented({ id: "formula", covers: [...covers, ...more] }, system, workload);
  // Order statistics of `rtt` model its spread, which the names alone do not show. The order of a link then matters.
  const order = omitted(["jitter"]).filter((feature) => feature === "in-order links");
  const queueing = !covers.includes("queueing") && isActive("queueing", system, workload);
  return [...new Set([...(queueing ? (["queueing"] as const) : []), ...sizes, ...omitted([]), ...order])];
}

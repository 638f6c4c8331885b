/** The symbols of derived formulas: their notation, dimension, and meaning. */
import { FIELD, type SymbolCells, type Symbols, sub, symbolsFrom } from "../../formula/field-symbols.ts";

/** The inputs that causal graphs supply, and the latency that each one gives when the wait is added. */
export const PATH_INPUTS = (["commit", "client"] as const).flatMap((metric) =>
  (["mean", "p50", "p99"] as const).map((statistic) => {
    const suffix = statistic === "mean" ? "" : statistic.toUpperCase();
    return { metric, statistic, input: `${metric}Path${suffix}`, output: `${metric}Latency${suffix}` };
  }),
);

/** The inputs that are symbols of the setup. A protocol may have a setting of the public name, so they have their own. */
export const SETUP_INPUTS = {
  setupPath: "pathDelay",
  setupClient: "clientDelay",
  setupSpread: "delaySpread",
  setupPackets: "packetFactor",
  setupWindow: "windowDelay",
  setupIdleCpu: "idleCpu",
  setupIdleLink: "idleLink",
} as const;

/** The names of the parts of the wait. Their symbols and meanings depend on which terms were chosen. */
export const WAITS = ["wait1", "wait2", "wait3"];

/** The names of the waits of the percentiles. */
export const TAIL_WAITS = ["tailWait1", "tailWait2", "tailWait3"];

/** The letters of the fitted factors: those of the mean, and those of each percentile. */
const FACTOR_LETTERS = ["a", "u", "v", "z"];

/** The names of the fitted factors. Each wait has one for each of its parts. */
export const FACTORS = FACTOR_LETTERS.flatMap((_, i) =>
  WAITS.map((__, j) => `fitted${i * WAITS.length + j + 1}`),
);

/** The kinds of queues, by the prefix of their symbols. */
export const QUEUE_TITLES: Readonly<Record<string, string>> = {
  cpu: "CPU",
  link: "link",
  worker: "worker",
  disk: "disk",
};

const ofQueue = ([queue, title]: readonly [string, string]): Record<string, SymbolCells> => ({
  [`${queue}OfWrite`]: [...sub("D", `${queue}Write`), "time", `time of a write on the busiest ${title}`],
  [`${queue}OfRead`]: [...sub("D", `${queue}Read`), "time", `time of a read on the busiest ${title}`],
  [`${queue}Burst`]: [
    ...sub("B", queue),
    "time",
    `time on the ${title} of a node whose turn it is to relay or coordinate a request`,
  ],
  [`${queue}TurnDemand`]: [
    ...sub("D", `${queue}Turns`),
    "time",
    `mean time per request on the ${title} of each node that takes turns`,
  ],
  [`${queue}OnPath`]: [
    ...sub("S", queue),
    "time",
    `time that an idle request's critical path spends on ${title}s`,
  ],
  [`${queue}PerRequest`]: [
    ...sub("D", queue === "cpu" ? "request" : `${queue}Req`),
    "time",
    `time on the busiest ${title} for each request of a batch`,
  ],
  [`${queue}PerBatch`]: [
    ...sub("D", queue === "cpu" ? "batch" : `${queue}Batch`),
    "time",
    `time on the busiest ${title} for each batch, however large`,
  ],
});

/** The index and the title of each resource of a node. */
export const RESOURCE_TITLES = {
  cpu: ["cpu", "CPU"],
  worker: ["worker", "worker"],
  egress: ["out", "outgoing link"],
  ingress: ["in", "incoming link"],
  disk: ["disk", "disk"],
};

const byEntry = ([resource, [index, title]]: readonly [string, string[]]): Record<string, SymbolCells> => ({
  [`${resource}EntryDemand`]: [
    ...sub("D", `${index}Entry`),
    "time",
    `time of a request on the ${title} of the node where it enters`,
  ],
  [`${resource}OtherDemand`]: [
    ...sub("D", `${index}Other`),
    "time",
    `time of a request on the ${title} of each other node`,
  ],
});

const pathRows = (role: "input" | "output", letter: string, more = ""): Record<string, SymbolCells> =>
  Object.fromEntries(
    PATH_INPUTS.map(({ metric, statistic, [role]: name }) => [
      name,
      [...sub(letter, `${metric},${statistic}`), "time", `${statistic} ${metric} latency${more}`],
    ]),
  );

const INPUTS: Symbols = symbolsFrom({
  ...pathRows("input", "P", " by the formula for any geography, without W"),
  nodes: FIELD.nodes,
  rate: FIELD.rate,
  readShare: FIELD.readShare,
  payload: FIELD.payload,
  header: FIELD.headerBytes,
  fieldSize: [
    ...sub("s", "id"),
    "size",
    "size of a field that some messages carry besides the header, such as a digest, a dependency, or a record's own header",
  ],
  unsplitPayload: [...sub("s", "whole"), "size", "largest payload that leaves a shared link in one piece"],
  packetPayload: [...sub("s", "packet"), "size", "most bytes of data in one packet"],
  packetHeaders: [...sub("h", "packet"), "size", "size of the headers of one packet"],
  packetAck: [
    ...sub("h", "ack"),
    "size",
    "part of a message's fixed size that stands for its TCP acknowledgment",
  ],
  sharesPackets: [...sub("g", "tcp"), "one", "1 if waiting messages share packets, as with TCP, or else 0"],
  delay: ["δ", "\\delta", "time", "one-way delay between nodes, which is half of rtt plus any cpuDelay"],
  bandwidth: FIELD.bandwidth,
  fsync: FIELD.fsync,
  diskBandwidth: FIELD.diskBandwidth,
  cpuSend: FIELD.cpuSend,
  cpuReceive: FIELD.cpuReceive,
  cpuRequest: FIELD.cpuRequest,
  cpuReply: FIELD.cpuReply,
  cpuExecute: FIELD.cpuExecute,
  cpuPerByte: FIELD.cpuPerByte,
  handlerTime: [...sub("t", "work"), "time", "time that the handlers' code spends, as measured"],
  handlerPerByte: [
    ...sub("t", "perByte"),
    "timePerByte",
    "time per payload byte that the handlers' code spends, as measured",
  ],
  requestDelay: [...sub("t", "client"), "time", "extra delay per client round trip"],
  readDelay: [...sub("t", "clientRead"), "time", "extra delay per client round trip of a read"],
  fixedDelay: [...sub("t", "fixed"), "time", "mean wait that no cost or setting explains, as measured"],
});

const RESULTS: Symbols = symbolsFrom({
  ...pathRows("output", "T"),
  fullPacketFactor: [
    ...sub("k", "full"),
    "one",
    "bytes on the wire per byte of data on a busy link, whose packets are full",
  ],
  writeLatency: [...sub("T", "write"), "time", "latency of a write in an idle system"],
  readLatency: [...sub("T", "read"), "time", "latency of a read in an idle system"],
  slowPathLatency: [
    ...sub("T", "slow"),
    "time",
    "idle latency of a write that conflicts with another, with 5 nodes or more",
  ],
  idleLatency: [...sub("T", "idle"), "time", "mean latency in an idle system"],
  cpuDemand: [...sub("D", "cpu"), "time", "time per request on each core of the busiest CPU"],
  sendDemand: [...sub("D", "send"), "time", "the part of the CPU's time per request that it spends sending"],
  receiveDemand: [
    ...sub("D", "recv"),
    "time",
    "the part of the CPU's time per request that it spends receiving",
  ],
  linkDemand: [...sub("D", "link"), "time", "time per request on the busiest link"],
  workerDemand: [...sub("D", "worker"), "time", "time per request on the busiest worker"],
  diskDemand: [...sub("D", "disk"), "time", "transfer time per request on the busiest disk"],
  unbatchedDemand: [...sub("D", "alone"), "time", "time per request at the bottleneck without batching"],
  capacity: FIELD.capacity,
  utilization: ["ρ", "\\rho", "one", "utilization of the bottleneck"],
  syncLoad: ["x", "x", "one", "records that reach the busiest disk during one fsync"],
  commitLatency: FIELD.commitLatency,
  clientLatency: FIELD.clientLatency,
  setupPath: FIELD.pathDelay,
  setupClient: FIELD.clientDelay,
  setupSpread: FIELD.delaySpread,
  setupPackets: FIELD.packetFactor,
  setupWindow: FIELD.windowDelay,
  setupIdleCpu: FIELD.idleCpu,
  setupIdleLink: FIELD.idleLink,
  idleShare: [
    ...sub("f", "idle"),
    "one",
    "fraction of the timer's messages that remain, because each request restarts that timer",
  ],
  tcpWindow: FIELD.tcpWindow,
  windowDemand: [...sub("D", "window"), "time", "time for which a request occupies the busiest TCP window"],
  userCount: FIELD.users,
  thinkTime: FIELD.think,
  throughput: FIELD.throughput,
  ...Object.assign(
    {},
    ...Object.entries(QUEUE_TITLES).map(ofQueue),
    ...Object.entries(RESOURCE_TITLES).map(byEntry),
  ),
  userShare: [...sub("f", "users"), "one", "fraction of the users at the node that has the most"],
  slots: ["m", "m", "one", "most requests that the system serves at a time"],
  keepUp: [
    "K",
    "K",
    "one",
    "requests that arrive while the busiest resource serves one batch, if it never rests",
  ],
  batchRequests: FIELD.meanBatch,
  batchWait: [...sub("W", "batch"), "time", "mean wait until a request's batch is sent"],
  batchTime: [...sub("S", "batch"), "time", "time that the busiest resource spends on one batch"],
  clientTrip: [...sub("T", "trip"), "time", "time from a client to the servers and back"],
  aloneLatency: [...sub("T", "low"), "time", "latency that a user sees well below the knee"],
  kneeWait: [
    "W",
    "W",
    "time",
    "wait at the bottleneck: E far above the knee, 0 far below it, and a smooth bend between",
  ],
  wait: ["W", "W", "time", "mean wait under load"],
  excess: [
    "E",
    "E",
    "time",
    "time by which one request of every user at the bottleneck outlasts a user's idle cycle",
  ],
  ...Object.fromEntries(
    FACTORS.map((name, i) => {
      const letter = FACTOR_LETTERS[Math.floor(i / WAITS.length)];
      const index = (i % WAITS.length) + 1;
      const meaning = "factor by which a wait differs from its simple form";
      return [name, [`${letter}_${index}`, `${letter}_{${index}}`, "one", meaning] as const];
    }),
  ),
});

/** The symbols that every derivation has. A protocol's settings, named counts, and chosen waits add others. */
export const SYMBOLS: Symbols = { ...INPUTS, ...RESULTS };

/** Whether a name is that of a machine's cost, or of another input that no setting of a protocol holds. */
export const isSharedInput = (name: string): boolean => Object.hasOwn(INPUTS, name);

/** Returns the model input for a protocol setting. It has the setting's name unless that is taken or reserved. */
export const inputName = (setting: string): string =>
  Object.hasOwn(SYMBOLS, setting) || !/^(?![ei]$)[A-Za-z][A-Za-z0-9]*$/.test(setting)
    ? `${setting.replace(/[^A-Za-z0-9]/g, "")}Setting`
    : setting;

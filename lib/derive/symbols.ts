/** The symbols of derived formulas: their notation, dimension, and meaning. */
import type { Dimension } from "../core/units.ts";

export interface SymbolInfo {
  /** The symbol in plain text. */
  readonly text: string;
  readonly tex: string;
  readonly dimension: Dimension;
  readonly meaning: string;
}

export type Symbols = Readonly<Record<string, SymbolInfo>>;

type Row = readonly [text: string, tex: string, dimension: Dimension, meaning: string];

const table = (rows: Readonly<Record<string, Row>>): Symbols =>
  Object.fromEntries(
    Object.entries(rows).map(([name, [text, tex, dimension, meaning]]) => [
      name,
      { text, tex, dimension, meaning },
    ]),
  );

/** Returns the plain text and the LaTeX of a letter with a subscript. */
const sub = (letter: string, index: string): readonly [string, string] => [
  `${letter}_${index}`,
  `${letter}_{\\mathrm{${index}}}`,
];

/** The inputs that causal graphs supply, and the latency that each one gives when the wait is added. */
export const PATH_INPUTS = (["commit", "client"] as const).flatMap((metric) =>
  (["mean", "p50", "p99"] as const).map((statistic) => {
    const suffix = statistic === "mean" ? "" : statistic.toUpperCase();
    return { metric, statistic, input: `${metric}Path${suffix}`, output: `${metric}Latency${suffix}` };
  }),
);

const pathRows = (role: "input" | "output", letter: string, more = ""): Record<string, Row> =>
  Object.fromEntries(
    PATH_INPUTS.map(({ metric, statistic, [role]: name }) => [
      name,
      [...sub(letter, `${metric},${statistic}`), "time", `${statistic} ${metric} latency${more}`],
    ]),
  );

export const INPUTS: Symbols = table({
  ...pathRows("input", "P", " by the formula for any geography, without W"),
  nodes: ["n", "n", "one", "number of nodes"],
  rate: ["λ", "\\lambda", "rate", "requests per second"],
  readShare: ["r", "r", "one", "fraction of requests that are reads"],
  payload: ["s", "s", "size", "payload size"],
  header: ["h", "h", "size", "fixed size of a message"],
  delay: ["δ", "\\delta", "time", "one-way delay between nodes, which is half of rtt plus any cpuDelay"],
  bandwidth: ["b", "b", "bandwidth", "bandwidth of a node's link"],
  fsync: [...sub("t", "fsync"), "time", "duration of an fsync"],
  diskBandwidth: [...sub("b", "disk"), "bandwidth", "write bandwidth of a disk"],
  cpuSend: [...sub("t", "send"), "time", "CPU time to send a message"],
  cpuReceive: [...sub("t", "recv"), "time", "CPU time to receive a message"],
  cpuRequest: [...sub("t", "req"), "time", "CPU time to receive a client's request"],
  cpuReply: [...sub("t", "reply"), "time", "CPU time to send a reply"],
  cpuPerByte: [...sub("t", "byte"), "timePerByte", "CPU time per byte"],
  handlerTime: [...sub("t", "work"), "time", "time that the handlers' code spends, as measured"],
  handlerPerByte: [
    ...sub("t", "perByte"),
    "timePerByte",
    "time per payload byte that the handlers' code spends, as measured",
  ],
  requestDelay: [...sub("t", "client"), "time", "extra delay per client round trip"],
  fixedDelay: [...sub("t", "fixed"), "time", "mean wait that no cost or setting explains, as measured"],
});

export const RESULTS: Symbols = table({
  ...pathRows("output", "T"),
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
  capacity: ["C", "C", "rate", "highest sustainable request rate"],
  utilization: ["ρ", "\\rho", "one", "utilization of the bottleneck"],
  cpuWait: [...sub("W", "cpu"), "time", "M/D/1 wait at the busiest CPU"],
  sendWait: [...sub("W", "send"), "time", "wait behind the sends of other requests"],
  receiveWait: [...sub("W", "recv"), "time", "wait behind the messages that other requests receive"],
  closeness: [
    "κ",
    "\\kappa",
    "one",
    "near 1 if a request's visits to the busiest CPU follow each other closely",
  ],
  linkWait: [...sub("W", "link"), "time", "M/D/1 wait at the busiest link"],
  workerWait: [...sub("W", "worker"), "time", "M/D/1 wait at the busiest worker"],
  diskWait: [...sub("W", "disk"), "time", "M/D/1 wait for the busiest disk's bandwidth"],
  syncLoad: ["x", "x", "one", "records that reach the busiest disk during one fsync"],
  syncWait: [...sub("W", "fsync"), "time", "wait for an fsync that is already in progress"],
  pacedSyncWait: [
    ...sub("W", "paced"),
    "time",
    "the same if a queue in front of the disk spaces the records out",
  ],
  wait: ["W", "W", "time", "mean extra latency under load; its factors are fitted"],
  commitLatency: ["T", "T", "time", "mean commit latency"],
  clientLatency: [...sub("T", "client"), "time", "mean latency at the client"],
});

/** Returns the model input for a protocol setting. It has the setting's name unless that name is taken. */
export const inputName = (setting: string): string =>
  Object.hasOwn(INPUTS, setting) || Object.hasOwn(RESULTS, setting) || !/^[A-Za-z][A-Za-z0-9]+$/.test(setting)
    ? `${setting.replace(/[^A-Za-z0-9]/g, "")}Setting`
    : setting;

const SHORT_NAMES: Readonly<Record<string, readonly [text: string, tex: string]>> = {
  quorum: ["q", "q"],
  fastQuorum: sub("q", "fast"),
  signTime: sub("t", "sign"),
  verifyTime: sub("t", "verify"),
};

/** Describes a protocol setting as a symbol. */
export function settingSymbol(setting: string, dimension: Dimension, meaning: string): SymbolInfo {
  const word = setting.replace(/[^A-Za-z0-9]/g, "");
  const [text, tex] =
    SHORT_NAMES[setting] ?? (dimension === "time" ? sub("t", word) : [word, `\\mathit{${word}}`]);
  return { text, tex, dimension, meaning };
}

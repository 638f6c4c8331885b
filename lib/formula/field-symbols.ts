/** The symbols that papers use for common settings and metrics. Written and derived formulas share them. */
import type { Dimension } from "../core/units.ts";

export interface SymbolInfo {
  /** The symbol in plain text. */
  readonly text: string;
  readonly tex: string;
  readonly dimension: Dimension;
  readonly meaning: string;
}

export type Symbols = Readonly<Record<string, SymbolInfo>>;

export type SymbolCells = readonly [text: string, tex: string, dimension: Dimension, meaning: string];

export const symbolsFrom = (rows: Readonly<Record<string, SymbolCells>>): Symbols =>
  Object.fromEntries(
    Object.entries(rows).map(([name, [text, tex, dimension, meaning]]) => [
      name,
      { text, tex, dimension, meaning },
    ]),
  );

/** Returns the plain text and the LaTeX of a letter with a subscript. */
export const sub = (letter: string, index: string): readonly [string, string] => [
  `${letter}_${index}`,
  `${letter}_{\\mathrm{${index}}}`,
];

export const FIELD = {
  nodes: ["n", "n", "one", "number of nodes"],
  rate: ["λ", "\\lambda", "rate", "requests per second"],
  readShare: ["r", "r", "one", "fraction of requests that are reads"],
  payload: ["s", "s", "size", "payload size"],
  headerBytes: ["h", "h", "size", "fixed size of a message"],
  rtt: ["R", "R", "time", "round-trip time between nodes"],
  bandwidth: ["b", "b", "bandwidth", "bandwidth of a node's link"],
  fsync: [...sub("t", "fsync"), "time", "duration of an fsync"],
  diskBandwidth: [...sub("b", "disk"), "bandwidth", "write bandwidth of a disk"],
  cpuSend: [...sub("t", "send"), "time", "CPU time to send a message"],
  cpuReceive: [...sub("t", "recv"), "time", "CPU time to receive a message"],
  cpuRequest: [...sub("t", "req"), "time", "CPU time to receive a client's request"],
  cpuReply: [...sub("t", "reply"), "time", "CPU time to send a reply"],
  cpuExecute: [...sub("t", "exec"), "time", "CPU time to execute a command"],
  cpuPerByte: [...sub("t", "byte"), "timePerByte", "CPU time per byte"],
  pathDelay: [...sub("R", "path"), "time", "network's delay on the critical path of an idle request"],
  clientDelay: [...sub("R", "client"), "time", "network's delay from a client to the servers and back"],
  delaySpread: [
    ...sub("R", "spread"),
    "time",
    "p99 of an idle request's delay in the network, less its mean",
  ],
  windowDelay: [
    ...sub("R", "window"),
    "time",
    "time for which a payload stays unacknowledged on the busiest TCP connection, averaged over all requests",
  ],
  idleCpu: [
    ...sub("U", "cpu"),
    "one",
    "utilization of the busiest CPU without requests, as by heartbeats or empty rounds",
  ],
  idleLink: [
    ...sub("U", "link"),
    "one",
    "utilization of the busiest link without requests, as by heartbeats or empty rounds",
  ],
  tcpWindow: ["w", "w", "size", "TCP window"],
  packetFactor: ["k", "k", "one", "bytes on the wire per byte of a message, with the packets' headers"],
  meanBatch: ["B", "B", "one", "mean number of requests in a batch"],
  cores: ["c", "c", "one", "CPU cores per node"],
  users: ["N", "N", "one", "number of users"],
  think: ["Z", "Z", "time", "mean think time"],
  serviceTime: ["S", "S", "time", "mean service time"],
  throughput: ["X", "X", "rate", "requests served per second"],
  capacity: ["C", "C", "rate", "highest sustainable request rate"],
  utilization: ["ρ", "\\rho", "one", "utilization of the busiest resource"],
  commitLatency: ["T", "T", "time", "mean commit latency"],
  clientLatency: [...sub("T", "client"), "time", "mean latency at the client"],
} as const satisfies Record<string, SymbolCells>;

const SHORT_NAMES: Readonly<Record<string, readonly [text: string, tex: string]>> = {
  quorum: ["q", "q"],
  fastQuorum: sub("q", "fast"),
  batchMax: sub("B", "max"),
  batchDelay: sub("t", "batch"),
  signTime: sub("t", "sign"),
  verifyTime: sub("t", "verify"),
};

/** Describes a protocol setting as a symbol. */
export function settingSymbol(setting: string, dimension: Dimension, meaning: string): SymbolInfo {
  const word = setting.replace(/[^A-Za-z0-9]/g, "");
  const [text, tex] =
    SHORT_NAMES[setting] ??
    (dimension === "time" ? sub("t", word) : [word, word.length === 1 ? word : `\\mathit{${word}}`]);
  return { text, tex, dimension, meaning };
}

const GREEK =
  /^(?:alpha|beta|gamma|delta|epsilon|zeta|eta|theta|kappa|lambda|mu|nu|xi|rho|sigma|tau|phi|chi|psi|omega)$/i;

/** Typesets a name that a user chose, such as `rho`, `t_cpu`, or `send`. */
export function texOfName(name: string): string {
  const [stem, ...index] = name.split("_");
  const isGreek = GREEK.test(stem) && /^(?:[a-z]|Gamma|Delta|Theta|Lambda|Xi|Sigma|Phi|Psi|Omega)/.test(stem);
  const tex = isGreek ? `\\${stem}` : stem.length === 1 ? stem : `\\mathit{${stem}}`;
  return index.length === 0 ? tex : `${tex}_{\\mathrm{${index.join(",")}}}`;
}

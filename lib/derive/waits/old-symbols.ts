/** The symbols that only the closed forms of a sweep have. */
import { FIELD, type SymbolCells, type Symbols, sub, symbolsFrom } from "../../formula/field-symbols.ts";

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

const renamed = (text: string, [, ...others]: SymbolCells): SymbolCells => [text, ...others];

const ofQueue = ([queue, title]: readonly [string, string]): Record<string, SymbolCells> => ({
  [`${queue}OfWrite`]: [...sub("D", `${queue}Write`), "time", `time of a write on the busiest ${title}`],
  [`${queue}OfRead`]: [...sub("D", `${queue}Read`), "time", `time of a read on the busiest ${title}`],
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
const RESOURCE_TITLES = {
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

export const CLOSED_SYMBOLS: Symbols = symbolsFrom({
  setupPath: renamed("R_path", FIELD.pathDelay),
  setupClient: renamed("R_client", FIELD.clientDelay),
  setupSpread: renamed("R_spread", FIELD.delaySpread),
  setupPackets: FIELD.packetFactor,
  setupWindow: renamed("R_window", FIELD.windowDelay),
  setupIdleCpu: FIELD.idleCpu,
  setupIdleLink: FIELD.idleLink,
  idleShare: [
    ...sub("f", "idle"),
    "one",
    "fraction of the timer's messages that remain, because each request restarts that timer",
  ],
  packetHeader: [...sub("h", "packet"), "size", "headers of a packet"],
  packetOverhead: [...sub("h", "packet"), "size", "headers of a packet"],
  tcpWindow: FIELD.tcpWindow,
  windowDemand: [...sub("D", "window"), "time", "time for which a request occupies the busiest TCP window"],
  readDelay: [...sub("t", "clientRead"), "time", "extra delay per client round trip of a read"],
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
  batchRequests: renamed("meanBatch", FIELD.meanBatch),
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

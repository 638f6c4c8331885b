/** The symbols of derived formulas: their notation, dimension, and meaning. */
import { FIELD, type SymbolCells, type Symbols, sub, symbolsFrom } from "../../formula/field-symbols.ts";

/** The inputs that causal graphs supply, and the latency that each one gives when the wait is added. */
export const PATH_INPUTS = (["commit", "client"] as const).flatMap((metric) =>
  (["mean", "p50", "p99"] as const).map((statistic) => {
    const suffix = statistic === "mean" ? "" : statistic.toUpperCase();
    return { metric, statistic, input: `${metric}Path${suffix}`, output: `${metric}Latency${suffix}` };
  }),
);

/** The inputs that describe packets. Only the model has them, and the printed formulas do not. */
export const PACKET_INPUTS = ["packetPayload", "packetHeaders", "packetAck", "sharesPackets"] as const;

const pathRows = (role: "input" | "output", letter: string, more = ""): Record<string, SymbolCells> =>
  Object.fromEntries(
    PATH_INPUTS.map(({ metric, statistic, [role]: name }) => [
      name,
      [...sub(letter, `${metric},${statistic}`), "time", `${statistic} ${metric} latency${more}`],
    ]),
  );

export const INPUTS: Symbols = symbolsFrom({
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
  fixedDelay: [...sub("t", "fixed"), "time", "mean wait that no cost or setting explains, as measured"],
});

export const RESULTS: Symbols = symbolsFrom({
  ...pathRows("output", "T"),
  wirePayload: [...sub("s", "wire"), "size", "payload size, with the headers of all packets but the first"],
  wireHeader: [...sub("h", "wire"), "size", "fixed size of a message, with the headers of its first packet"],
  fullPacketFactor: [...sub("f", "full"), "one", "bytes on the wire per byte of data, in full packets"],
  busyPayload: [...sub("s", "busy"), "size", "size of a payload on a link with a backlog"],
  busyHeader: [...sub("h", "busy"), "size", "fixed size of a message on a link with a backlog"],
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
  cpuBurst: [
    ...sub("B", "cpu"),
    "time",
    "CPU time of a node whose turn it is to relay or coordinate a request",
  ],
  linkBurst: [
    ...sub("B", "link"),
    "time",
    "time on the link of a node whose turn it is to relay or coordinate",
  ],
  cpuTurnDemand: [...sub("D", "cpu,turns"), "time", "mean CPU time per request of the nodes that take turns"],
  linkTurnDemand: [...sub("D", "link,turns"), "time", "mean time per request on the links of those nodes"],
  cpuBurstWait: [...sub("W", "cpu,turns"), "time", "wait at the slowest CPU of the nodes that take turns"],
  linkBurstWait: [...sub("W", "link,turns"), "time", "wait at the slowest link of the nodes that take turns"],
  cpuWait: [
    ...sub("W", "cpu"),
    "time",
    "M/D/1 wait at the busiest CPU, plus any wait behind the bursts of other nodes",
  ],
  sendWait: [...sub("W", "send"), "time", "wait behind the sends of other requests"],
  receiveWait: [...sub("W", "recv"), "time", "wait behind the messages that other requests receive"],
  closeness: [
    "κ",
    "\\kappa",
    "one",
    "near 1 if a request's visits to the busiest CPU follow each other closely",
  ],
  linkWait: [
    ...sub("W", "link"),
    "time",
    "M/D/1 wait at the busiest link, plus any wait behind the bursts of other nodes",
  ],
  workerWait: [...sub("W", "worker"), "time", "M/D/1 wait at the busiest worker"],
  diskWait: [...sub("W", "disk"), "time", "M/D/1 wait for the busiest disk's bandwidth"],
  syncLoad: ["x", "x", "one", "records that reach the busiest disk during one fsync"],
  syncWait: [...sub("W", "fsync"), "time", "wait for an fsync that is already in progress"],
  pacedSyncWait: [
    ...sub("W", "paced"),
    "time",
    "the same if a queue in front of the disk spaces the records out",
  ],
  wait: ["W", "W", "time", "mean extra latency under load, with fitted factors"],
  commitLatency: FIELD.commitLatency,
  clientLatency: FIELD.clientLatency,
});

/** Returns the model input for a protocol setting. It has the setting's name unless that is taken or reserved. */
export const inputName = (setting: string): string =>
  Object.hasOwn(INPUTS, setting) ||
  Object.hasOwn(RESULTS, setting) ||
  !/^(?![ei]$)[A-Za-z][A-Za-z0-9]*$/.test(setting)
    ? `${setting.replace(/[^A-Za-z0-9]/g, "")}Setting`
    : setting;

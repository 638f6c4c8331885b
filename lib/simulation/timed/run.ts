/**
 * One simulated run: a protocol, a system, a workload and a seed in; counts, utilisations and audits out.
 *
 * The audits are exact and always on. A run that fails one is refused: its numbers would be wrong.
 */
import { DomainError, refuseStray, refuseUnknown, UsageError } from "../../core/errors.ts";
import { checkNumber } from "../../core/parameters.ts";
import { randomStreams } from "../../core/random.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import type { SpaceTime } from "../../core/trace.ts";
import { ChangedInvariants } from "../changed-invariants.ts";
import type { EngineOptions, LongRun } from "../engine-options.ts";
import { checkMoment } from "../moment-names.ts";
import { MomentWatch } from "../moments.ts";
import type { Observation } from "../observations.ts";
import type { Tally } from "../own-measures.ts";
import { type AnyProtocol, isAskedOnce } from "../protocol.ts";
import { Recorder, type Window } from "../recorder.ts";
import { checkCalls } from "../who-serves.ts";
import { type Audit, auditsOf } from "./audits.ts";
import { Clients, type Completion } from "./clients.ts";
import { TimedEngine } from "./engine.ts";
import { LOOK_EVERY } from "./engine-base.ts";
import { type Deviants, deviantsOf } from "./faults/deviants.ts";
import { FaultEngine, LOOK_EVERY_WITH_FAULTS } from "./faults/fault-engine.ts";
import type { FaultMark, FaultSpan, LeaderSpan } from "./faults/fault-log.ts";
import { FaultMoments } from "./faults/fault-moments.ts";
import { HistoryRecorder, type HistoryRow, type HistorySink } from "./history.ts";
import type { LoadProfile } from "./load-watch.ts";
import { watchLoad } from "./readings.ts";
import { SteppedRun } from "./stepped-run.ts";
import { Tracer } from "./tracer.ts";

export interface SimulateOptions {
  /** Whole number from 0 to 2^53 − 1; the same seed gives the same run. */
  readonly seed: number;
  /** Operations issued before measuring begins. */
  readonly warmUp?: number;
  /** Virtual seconds before which measuring does not begin, even if `warmUp` operations were issued. Defaults to 0. */
  readonly warmUpUntil?: number;
  /** Operations measured; the run ends when all of them have ended. Ignored without a workload. */
  readonly operations?: number;
  /** Gets every measured operation as it ends. */
  readonly completion?: Completion;
  /** Gets every value of the protocol's `observed` measures. */
  readonly observation?: Observation;
  /** `stream` records and hands on in chunks (default), `keep` keeps every row, `off` records none. */
  readonly history?: "stream" | "keep" | "off";
  readonly sink?: HistorySink;
  /** Gets, after the last chunk, the operations that had not ended when the run did. */
  readonly atEnd?: (inProgress: readonly HistoryRow[]) => void;
  /** Follows every operation's deciding path (slower). */
  readonly attribution?: boolean;
  /** Writes down every message and mark of a window, for a space-time diagram. */
  readonly record?: Window;
  /** Measures that begin at a fault, by name: `leaderStandsAfterCrash`. They stand in the result's `own`. */
  readonly moments?: readonly string[];
  /** Limit on events; default 10^9. */
  readonly maxEvents?: number;
  /** Limit on virtual time in seconds; default none. */
  readonly maxSeconds?: number;
  /** Processors with one core go through the event queue too: for checking. */
  readonly queuedCpu?: boolean;
  /** What is done once the run has handled many events. */
  readonly long?: LongRun;
  /** Advances the run step by step, in place of `maxSeconds`, and sets its arrivals. The run ends when it returns. */
  readonly drive?: (run: SteppedRun) => void;
}

const OPTIONS: readonly (keyof SimulateOptions)[] = [
  ...([
    "seed",
    "warmUp",
    "operations",
    "completion",
    "history",
    "sink",
    "atEnd",
    "attribution",
    "drive",
  ] as const),
  ...([
    "record",
    "moments",
    "maxEvents",
    "maxSeconds",
    "queuedCpu",
    "long",
    "observation",
    "warmUpUntil",
  ] as const),
];

export type { Audit };

/** What a run gives. Times in virtual seconds, utilisations as shares of the measured window. */
export interface RunResult {
  readonly seconds: number;
  readonly events: number;
  readonly operations: {
    readonly issued: number;
    readonly ok: number;
    readonly failed: number;
    readonly unknown: number;
    readonly inProgress: number;
  };
  /** Operations ended ok per second, from the first measured operation on. */
  readonly throughput: number;
  readonly messages: {
    readonly sent: number;
    readonly delivered: number;
    readonly inFlight: number;
    /** Never handled: lost, cut off, or for a node that was down. */
    readonly dropped: number;
    /** Copies the network made. */
    readonly duplicated: number;
    /** Messages handled, by kind, self-sent ones included. */
    readonly byKind: Readonly<Record<string, number>>;
    /** Messages from node to node, by kind: they add up to `sent`. */
    readonly sentByKind: Readonly<Record<string, number>>;
  };
  readonly utilisation: {
    readonly cpu: readonly number[];
    readonly egress: readonly number[];
    readonly ingress: readonly number[];
    readonly disk: readonly number[];
  };
  /** Backlogs and the use of resources. Null without clients, or if the run ended before all requests were sent. */
  readonly load: LoadProfile | null;
  /** Requests that were sent before measuring began. */
  readonly warmUp: number;
  /** Bytes from place to place, row by row; empty unless traffic has a price. */
  readonly carried: readonly number[];
  readonly diskWrites: number;
  readonly audits: readonly Audit[];
  /** Events of the protocol's `sometimes` that happened. */
  readonly seen: readonly string[];
  readonly outcome: Readonly<Record<string, string | number>>;
  /**
   * The protocol's own measures, of the measured window; NaN where there was nothing to measure. Of moments after a fault the
   * seconds from there, Infinity where they had not come by the end.
   */
  readonly own: Readonly<Record<string, number>>;
  /** By `observed` measure: what had begun and not ended when the run did. */
  readonly unfinished: Readonly<Record<string, number>>;
  /** Events that those of them have counted that count any, by name: what their intervals are made of. */
  readonly tallies: Readonly<Record<string, Tally>>;
  /** With `history: "keep"`; operations without an answer at the end stand last, as unknown. */
  readonly history: readonly HistoryRow[];
  /** What went wrong on purpose, as it happened. */
  readonly faults: {
    readonly spans: readonly FaultSpan[];
    readonly marks: readonly FaultMark[];
    /** Who led when, of protocols that claim leaders; noted in runs with faults only. */
    readonly leaders: readonly LeaderSpan[];
  };
  /** The window that was recorded, or null. */
  readonly trace: SpaceTime | null;
  /** Measured operations whose deciding path had left the tracer's memory. */
  readonly untraced: number;
  /** Number of times that a timeout was due and was extended, because large messages were in transit. */
  readonly postponedTimeouts: number;
}

/**
 * Runs a protocol on a system under a workload; without a `workload` it ends when all events that are waited for have
 * happened, or nothing is left to do.
 *
 * @throws DomainError when an option is outside its domain, an invariant is violated or an audit fails
 * @throws LimitError when `maxEvents` is reached first, or a million operations are in flight: far more arrives than is answered
 */
export function simulateRun(
  protocol: AnyProtocol,
  system: SystemSpec,
  workload: WorkloadSpec | null,
  options: SimulateOptions,
): RunResult {
  const where = `simulate ${protocol.name}`;
  refuseUnknown(where, "option", Object.keys(options), OPTIONS);
  if (options.record !== undefined) refuseStray(where, "record", options.record, ["from", "to"]);
  const warmUp = count(where, "warmUp", options.warmUp ?? 0, 0);
  const measured = count(where, "operations", options.operations ?? 1000, 1);
  if (workload !== null) checkLoad(where, protocol, system, workload);
  const streams = randomStreams(options.seed);
  const history = historyOf(options);
  const clients =
    workload === null
      ? null
      : new Clients(system, workload, protocol.entry, streams, {
          warmUp,
          warmUpUntil: options.warmUpUntil ?? 0,
          measured,
          history,
          completion: options.completion ?? null,
        });
  const tracer = options.attribution ? new Tracer() : null;
  const retry = workload?.retry ?? null;
  const faulty = (system.faults ?? []).length > 0 || retry !== null;
  if (faulty) checkPatience(where, system, workload);
  const nodes = system.network.placement.length;
  const deviants = deviantsOf(protocol, system.faults);
  const followed = deviants?.played() ?? protocol;
  const isLarge = nodes > (faulty ? LOOK_EVERY_WITH_FAULTS : LOOK_EVERY);
  const invariants = isLarge && deviants === null ? new ChangedInvariants(protocol) : null;
  const moments = new MomentWatch(invariants?.watched() ?? followed, nodes);
  const afterFaults = new FaultMoments(protocol, checkedMoments(where, protocol, system, workload, options));
  const watched = afterFaults.watched(moments.watched());
  const recorder = options.record === undefined ? null : new Recorder(watched, options.record);
  const played = recorder?.listening() ?? watched;
  const engineOptions = engineOptionsOf(options, tracer, retry, deviants);
  const engine = new (faulty ? FaultEngine : TimedEngine)(played, system, clients, streams, engineOptions);
  invariants?.listenTo(engine);
  // Without clients there is nothing else to wait for.
  let waits = [moments, afterFaults].filter(({ times }) => Object.keys(times).length > 0).length;
  const onLast = (): void => {
    if (--waits === 0 && clients === null) engine.stop();
  };
  moments.listenTo(engine, onLast);
  afterFaults.listenTo(engine, clients, onLast);
  recorder?.listenTo(engine, clients);
  const loadProfile = watchLoad(engine, protocol, clients);
  engine.run();
  if (clients !== null) options.drive?.(new SteppedRun(engine, protocol, clients));
  afterFaults.end();
  history?.flush();
  options.atEnd?.(clients?.openRows() ?? []);
  const audits = auditsOf(engine, protocol, system, clients);
  const broken = audits.find((audit) => !audit.holds);
  if (broken !== undefined) {
    throw new DomainError(`${where}: audit ${broken.law} must hold, got ${broken.left} and ${broken.right}`);
  }
  const trace = recorder?.trace(system, `${protocol.name}, seed ${options.seed}`) ?? null;
  const result = resultOf(protocol, engine, clients, history, audits, tracer);
  return {
    ...result,
    own: { ...result.own, ...moments.times, ...afterFaults.times },
    trace,
    load: loadProfile(),
  };
}

function historyOf({ history = "stream", sink = refuseDisorder }: SimulateOptions): HistoryRecorder | null {
  return history === "off" ? null : new HistoryRecorder({ keep: history === "keep", sink });
}

/** Refuses what a protocol cannot be asked for, by any role. */
function checkLoad(where: string, protocol: AnyProtocol, system: SystemSpec, workload: WorkloadSpec): void {
  for (const { load } of workload.roles ?? []) checkLoad(where, protocol, system, load);
  if (workload.popularity?.kind === "scan" && protocol.scans !== true)
    throw new UsageError(
      `${where}: popularity must be of single keys, got a scan: the protocol reads one key at a time`,
    );
  if (isAskedOnce(protocol, system.settings) && workload.retry !== undefined && workload.reads < 1)
    throw new UsageError(
      `${where}: workload must not have retry with writes, got one: a retried write may be written twice`,
    );
  checkCalls(where, protocol, system.settings, workload);
}

/** The moments that were asked for, each of which can come. */
function checkedMoments(
  where: string,
  protocol: AnyProtocol,
  system: SystemSpec,
  workload: WorkloadSpec | null,
  { moments = [] }: SimulateOptions,
): readonly string[] {
  for (const name of moments) checkMoment(where, name, protocol, system, workload !== null);
  return moments;
}

/** Faults that can swallow a request or its answer. */
const SWALLOWING: readonly string[] = [
  "crash",
  "failing disk",
  "partition",
  "cut",
  "isolation",
  "loss",
  "lying",
];

/** A client that waits for ever for a request that is lost would hang the run. */
function checkPatience(where: string, system: SystemSpec, workload: WorkloadSpec | null): void {
  if (workload === null || workload.timeout !== null || workload.retry !== undefined) return;
  const fault = system.faults?.find((spec) => SWALLOWING.includes(spec.fault));
  if (fault !== undefined)
    throw new UsageError(
      `${where}: workload must have a timeout or a retry where requests can be lost (${fault.fault}), got neither`,
    );
}

function count(where: string, name: string, value: number, min: number): number {
  return checkNumber(where, name, value, { dimension: "one", integer: true, min, meaning: name });
}

/** The default sink: every row must end no earlier than it began. */
const refuseDisorder: HistorySink = (chunk) => {
  for (let row = 0; row < chunk.rows; row++) {
    if (chunk.completed[row] >= chunk.invoked[row]) continue;
    throw new DomainError(
      `history: operation ${chunk.id[row]} must end after ${chunk.invoked[row]} s, got ${chunk.completed[row]} s`,
    );
  }
};

/** In one literal: what is made by spreading is of another class in each run, and the compiled loop of events is thrown away. */
const engineOptionsOf = (
  options: SimulateOptions,
  tracer: Tracer | null,
  retry: number | null,
  deviants: Deviants | null,
): EngineOptions & { readonly retry: number | null } => ({
  retry,
  maxEvents: options.maxEvents ?? 1e9,
  maxSeconds: options.drive === undefined ? (options.maxSeconds ?? Number.POSITIVE_INFINITY) : 0,
  tracer,
  queuedCpu: options.queuedCpu ?? false,
  long: options.long ?? null,
  observation: options.observation ?? null,
  deviants,
});

function resultOf(
  protocol: AnyProtocol,
  engine: TimedEngine,
  clients: Clients | null,
  history: HistoryRecorder | null,
  audits: readonly Audit[],
  tracer: Tracer | null,
): Omit<RunResult, "trace" | "load"> {
  const end = engine.end;
  const measured = engine.own?.result(end, engine.clockJudge?.counts());
  const utilisation = engine.utilisation();
  const window = clients === null ? 0 : clients.lastEnd - clients.measuredFrom;
  const [ok, failed, unknown] = clients?.ended ?? [0, 0, 0];
  return {
    seconds: end,
    events: engine.events,
    operations: { issued: clients?.issued ?? 0, ok, failed, unknown, inProgress: clients?.inFlight ?? 0 },
    throughput: window > 0 && clients !== null ? clients.endedInWindow / window : 0,
    messages: {
      sent: engine.sent,
      delivered: engine.delivered,
      inFlight: engine.inFlight,
      dropped: engine.dropped,
      duplicated: engine.duplicated,
      byKind: Object.fromEntries(
        engine.dispatcher.kinds.map((kind, i) => [
          kind,
          engine.dispatcher.handled[i] + engine.ownDispatcher.handled[i],
        ]),
      ),
      sentByKind: engine.sentByKind,
    },
    utilisation: {
      cpu: utilisation.cpu,
      egress: utilisation.egress,
      ingress: utilisation.ingress,
      disk: utilisation.disk,
    },
    warmUp: clients?.warmUp ?? 0,
    carried: Array.from(engine.network.carried ?? []),
    diskWrites: engine.disks.reduce((sum, disk) => sum + (disk?.writes ?? 0), 0),
    audits,
    seen: [...engine.sightings.seen],
    outcome: protocol.outcome?.(engine.states, engine) ?? {},
    own: { ...measured?.own, ...engine.observations?.means },
    unfinished: engine.observations?.unfinished ?? {},
    tallies: measured?.tallies ?? {},
    history:
      history === null ? [] : [...history.rows(), ...(history.keeps ? (clients?.openRows() ?? []) : [])],
    faults: engine instanceof FaultEngine ? engine.log : { spans: [], marks: [], leaders: [] },
    untraced: tracer?.lost ?? 0,
    postponedTimeouts: engine.postponedTimeouts,
  };
}

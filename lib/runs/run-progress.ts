/**
 * Reports how far a run has come while it blocks its thread, so that the caller can estimate the remaining time.
 * A pulse only reads the run's counters.
 */
import type { RunWatch } from "../simulation/engine-options.ts";

/** The address to which the pulses of a task are sent. */
export interface ProgressAddress {
  readonly channel: string;
  readonly id: number;
}

/** The state of a run in progress. */
export interface ProgressReport {
  readonly id: number;
  /** Index of the run within its task. */
  readonly run: number;
  /** Wall-clock seconds since the run started. */
  readonly seconds: number;
  /** Simulated time in seconds. */
  readonly now: number;
  readonly events: number;
  /** Number of requests sent, including the warm-up. */
  readonly issued: number;
  /** Sampled fraction of the events that occurred while no request was in flight. */
  readonly idle: number;
}

const REPORT_INTERVAL_MS = 200;
/** Shorter tasks send no pulse. Their ends show the progress, and a first pulse makes Node load its HTTP client. */
const FIRST_REPORT_MS = 600;

// The sending side, on the thread that simulates.
let current: (ProgressAddress & { readonly run: number; readonly begun: number }) | undefined;
let samples = 0;
let idleSamples = 0;
let dueAt = 0;

/** Sends the pulses of this thread's next run to an address, or to nobody if it is undefined. */
export function sendProgressTo(address: ProgressAddress | undefined, run = 0): void {
  const begun = performance.now();
  current = address && { run, begun, ...address };
  if (address && run === 0) dueAt = begun + FIRST_REPORT_MS;
  samples = 0;
  idleSamples = 0;
}

/** The engine hook that sends pulses. */
export const watchRun: RunWatch = (events, now, issued, inFlight) => {
  if (current === undefined) return;
  samples++;
  idleSamples += Number(inFlight === 0);
  const time = performance.now();
  if (time < dueAt) return;
  dueAt = time + REPORT_INTERVAL_MS;
  const { channel, id, run, begun } = current;
  send(channel, {
    id,
    run,
    seconds: (time - begun) / 1000,
    now,
    events,
    issued,
    idle: idleSamples / samples,
  });
};

function send(name: string, pulse: ProgressReport): void {
  // A message to this thread would arrive only after the run.
  if (name === inbox?.name) listeners.get(pulse.id)?.(pulse);
  else {
    const channel = new BroadcastChannel(name);
    channel.postMessage(pulse);
    channel.close();
  }
}

// The receiving side, on the thread that submits tasks.
const listeners = new Map<number, (pulse: ProgressReport) => void>();
let inbox: InstanceType<typeof BroadcastChannel> | undefined;
let lastId = 0;

/** Calls `run` with a new address, and passes the pulses for that address to `listener` until `run` ends. */
export async function withRunProgress<Result>(
  listener: (pulse: ProgressReport) => void,
  run: (address: ProgressAddress) => Promise<Result>,
): Promise<Result> {
  if (inbox === undefined) {
    inbox = new BroadcastChannel(`protolab ${Math.random()}`);
    inbox.onmessage = (message: unknown) => {
      const pulse = (message as { readonly data: ProgressReport }).data;
      listeners.get(pulse.id)?.(pulse);
    };
    (inbox as { unref?(): void }).unref?.();
  }
  const id = ++lastId;
  listeners.set(id, listener);
  try {
    return await run({ channel: inbox.name, id });
  } finally {
    listeners.delete(id);
  }
}

/**
 * Turns the long probes of a derivation into plain data, so that other threads or machines can run them.
 *
 * Their results and their events are taken in order, so a derivation is the same for any number of workers.
 */
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { NamedCounts } from "../algebra/named-counts.ts";
import { withScaledDurations } from "./hidden-work.ts";
import type { Screened } from "./screening.ts";
import type { Subject } from "./subject.ts";

/** A measurement whose arguments and result are plain data. A worker finds it by its name. */
export interface Job<Given extends readonly unknown[], Value> {
  readonly name: string;
  readonly run: (screened: Screened, ...given: Given) => Value;
}

/** The arguments of one call of a job. */
export type CallOf<Own> = Own extends Job<infer Given, unknown> ? Given : never;

export type PlainSubject = Omit<
  Subject,
  "protocol" | "counts" | "spent" | "unsampledUse" | "pause" | "backend"
>;

export interface PackedJob {
  readonly name: string;
  /** Absent for the job that screens. */
  readonly screened?: Omit<Screened, "subject">;
  readonly subject: PlainSubject;
  readonly given: readonly unknown[];
}

export interface JobResult {
  readonly value: unknown;
  readonly events: number;
}

export interface JobBackend {
  readonly workers: number;
  run(job: PackedJob): Promise<JobResult>;
}

export function plainSubject(subject: Subject): PlainSubject {
  const { protocol: _, counts: _c, spent: _s, unsampledUse: _u, pause: _p, backend: _b, ...plain } = subject;
  return { ...plain, handler: plain.handler && { ...plain.handler, only: null } };
}

function packed(name: string, { subject, ...screened }: Screened, given: readonly unknown[]): PackedJob {
  return { name, screened, subject: plainSubject(subject), given };
}

export function runJob<Given extends readonly unknown[]>(
  job: Job<Given, unknown>,
  protocol: AnyProtocol,
  { screened, subject: plain, given }: PackedJob,
): JobResult {
  const subject: Subject = {
    ...plain,
    protocol,
    handler: plain.handler && withScaledDurations(plain.handler),
    counts: new NamedCounts(),
    spent: { events: 0 },
    pause: async () => {},
  };
  return {
    value: job.run({ ...screened, subject } as Screened, ...(given as Given)),
    events: subject.spent.events,
  };
}

/**
 * Runs a job for each list of arguments, and yields the results with their indexes, in order. It keeps the workers
 * busy with the next few, which leave no trace if the caller stops early.
 */
export async function* resultsOf<Given extends readonly unknown[], Value>(
  job: Job<Given, Value>,
  screened: Screened,
  calls: readonly Given[],
): AsyncGenerator<readonly [index: number, value: Value]> {
  const { backend, protocol, spent, pause } = screened.subject;
  const ahead = backend === undefined || backend.workers === 1 ? 0 : backend.workers;
  const begun: Promise<JobResult>[] = [];
  const begin = async (call: PackedJob): Promise<JobResult> =>
    backend ? backend.run(call) : runJob(job, protocol, call);
  for (const index of calls.keys()) {
    for (const given of calls.slice(begun.length, index + 1 + ahead)) {
      const result = begin(packed(job.name, screened, given));
      // A failure counts only once it is that job's turn.
      result.catch(() => {});
      begun.push(result);
    }
    const { value, events } = await begun[index];
    spent.events += events;
    await pause();
    yield [index, value as Value];
  }
}

/** Returns all results of `resultsOf`. */
export async function allResultsOf<Given extends readonly unknown[], Value>(
  job: Job<Given, Value>,
  screened: Screened,
  calls: readonly Given[],
): Promise<Value[]> {
  const values: Value[] = [];
  for await (const [, value] of resultsOf(job, screened, calls)) values.push(value);
  return values;
}

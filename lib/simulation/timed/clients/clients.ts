/**
 * Tracks client locations and the operations in flight.
 *
 * Every operation ends exactly once, as ok, failed (definitely not applied), or unknown (the client timed
 * out). In-flight operations are stored in typed arrays indexed by handle. Handles are reused, so memory
 * depends on concurrency and not on the length of the run.
 */
import type { RandomStreams } from "../../../core/random/random.ts";
import type { NodeId, RoleSpec, SystemSpec, WorkloadSpec } from "../../../core/spec/system.ts";
import type { Plain } from "../../../semantics/semantics.ts";
import type { GroupObserver } from "../../observations.ts";
import type { Operation } from "../../protocol.ts";
import { groupsByLocation, type RequestGroup } from "../../request-groups.ts";
import { grown, NO_INTS, NO_REALS, padded, renewed } from "../event-slots.ts";
import { type HistoryRecorder, type HistoryRow, OK } from "../history.ts";
import { SamplePath } from "../sample-path.ts";
import type { Attribution } from "../tracer.ts";
import { CallReplies } from "./call-replies.ts";
import { Measuring, type MeasuringOptions } from "./measuring.ts";
import { type OperationSource, PlainSource } from "./operation-source.ts";
import { type Place, placeOf } from "./places.ts";
import { RoleSource } from "./role-source.ts";
import type { SerialUse } from "./serial-use.ts";
import { SessionVersions } from "./session-versions.ts";
import { ClientWaits, FAR_OVERDUE, type PendingRequest, type Unserved } from "./unserved.ts";

/**
 * Receives each measured operation as it ends. Latencies are in seconds. `commitLatency` is NaN unless the
 * operation succeeded.
 */
export type Completion = (
  commitLatency: number,
  clientLatency: number,
  isRead: boolean,
  outcome: number,
  attribution: Attribution | null,
  sentAt: number,
  batch: number,
) => void;

export { placeOf };

const FIRST_CAPACITY = 256;
/** Seconds for which the measured requests must have waited before a run gives up on them. */
const MIN_STARVED_SECONDS = 60;

export class Clients extends Measuring {
  readonly places: readonly Place[];
  /** See the fields of `WorkloadSpec` with these names. */
  readonly readsCrossLink: boolean;
  readonly writesCrossLink: boolean;
  readonly failsOver: boolean;
  readonly path = new SamplePath();
  readonly marks = new SessionVersions();
  readonly answers = new CallReplies();
  /**
   * Arrival times of attempts, by operation handle. `reaches` holds the time at which the latest attempt
   * reaches a node, or Infinity before the first attempt. `reachedBefore` holds that time for an earlier
   * attempt.
   */
  private reaches = NO_REALS;
  private reachedBefore = NO_REALS;
  invoked = NO_REALS;
  readonly ended = [0, 0, 0];
  private readonly waits: ClientWaits;
  /** The shortest timeout of any client, in seconds, or Infinity if no client has one. */
  readonly timeout: number;
  /** Latency breakdown of the operation that is ending, if tracing is on. */
  attribution: Attribution | null = null;
  /** Generates the operations and their arrival times. */
  readonly source: OperationSource;
  private operationAt: (Operation | null)[] = [];
  private placeAt = NO_INTS;
  private userAt = NO_INTS;
  /** The latest tag under each handle. It may belong to an earlier operation. */
  private readonly tagAt: (readonly [id: number, tag: number] | undefined)[] = [];
  private readonly tagCount: number;
  private readonly free: number[] = [];
  private history: HistoryRecorder | null;
  private readonly completion: Completion | null;
  readonly roles: readonly RoleSpec[];
  readonly groups: readonly (RequestGroup | null)[];
  /** Receives the latencies of roles and groups. Null if the workload has neither. */
  ofGroup: GroupObserver | null = null;
  /** Receives the requests that end after the warm-up. Null unless the protocol has serial resources. */
  serial: SerialUse | null = null;

  constructor(
    system: SystemSpec,
    workload: WorkloadSpec,
    entry: "leader" | "any" | "client",
    streams: RandomStreams,
    options: MeasuringOptions & {
      /** Seconds that a request may need according to the system's description. */
      readonly expected: number;
      readonly history: HistoryRecorder | null;
      readonly completion: Completion | null;
    },
  ) {
    super(workload.arrivals, options);
    this.history = options.history;
    this.completion = options.completion;
    if (this.history !== null) {
      this.history.openSince = () => this.earliestOpen();
      this.history.open = () => this.inFlight;
    }
    const wanted = options.warmUp + options.measured;
    this.source =
      workload.roles === undefined
        ? new PlainSource(workload, streams, wanted)
        : new RoleSource(workload.roles, streams, wanted);
    this.waits = new ClientWaits(workload, this.source.users, options.expected);
    this.mayGiveUp = this.source.users > 0 && !system.faults?.length;
    this.roles = workload.roles ?? [];
    this.groups = groupsByLocation(system, workload);
    this.timeout = shortestTimeout(workload);
    this.places = workload.clients.map(({ at }, i) => {
      const place = placeOf(system, at, entry === "leader" ? entry : "any");
      if (entry !== "client" || place.colocated >= 0) return place;
      const address = system.network.placement.length + i;
      return { ...place, colocated: address, target: address, home: -1, runsHandlers: true };
    });
    this.readsCrossLink = workload.readsCrossLink === true;
    this.writesCrossLink = workload.writesCrossLink === true;
    this.failsOver = workload.failsOver === true;
    this.tagCount = workload.tags?.length ?? 1;
    this.grow();
  }

  /**
   * Makes the clients at the operation's location send their requests to `leader`. Clients that are
   * configured to stay with the leader also move to that node.
   */
  redirect(operation: Operation, leader: NodeId): void {
    const place = this.places[this.placeOf(operation)];
    if (place.runsHandlers) return;
    place.target = leader;
    if (place.followsLeader) place.colocated = leader;
  }

  /** Keeps the clients sending after the measured requests have ended, and records no more of them. */
  runOn(): void {
    this.measuredLeft = 1;
    this.nextMilestone = -1;
    this.history = null;
  }

  get inFlight(): number {
    return this.operationAt.length - this.free.length;
  }

  /** Issues an operation at `time`. `user` is the closed-loop user, or -1 for an open-loop arrival. */
  issue(time: number, place: number, user: number): Operation {
    if (this.free.length === 0) this.grow();
    const handle = this.free.pop() as number;
    const id = this.issued++;
    const client = this.clientOf(user, place);
    const seen = this.marks.issue(handle, client);
    const operation = this.source.draw(id, handle, client, seen, time, place);
    this.operationAt[handle] = operation;
    this.placeAt[handle] = place;
    this.userAt[handle] = user;
    this.invoked[handle] = time;
    this.reaches[handle] = Number.POSITIVE_INFINITY;
    this.lastInvoked = time;
    this.path.arrive(time);
    if (id === this.nextMilestone) this.onMilestone(id, time);
    return operation;
  }

  private clientOf(user: number, place: number): number {
    return user >= 0 ? user : this.source.users + place;
  }

  /** Returns whether the operation is still in flight. Replies to operations that have ended are ignored. */
  isOpen(operation: Operation): boolean {
    const open = this.operationAt[operation.handle];
    return open === operation || open?.id === operation.id;
  }

  tag(operation: Operation, index: number): void {
    if (this.tagCount > 1 && this.isOpen(operation)) this.tagAt[operation.handle] = [operation.id, index];
  }

  /** Returns the operation's index in `groups`. */
  private groupOf({ id, handle, kind }: Operation): number {
    const tag = this.tagAt[handle];
    return (
      (2 * this.placeAt[handle] + (kind === "read" ? 0 : 1)) * this.tagCount + (tag?.[0] === id ? tag[1] : 0)
    );
  }

  /** Whether the operation's client has timed out by `time`. */
  isLate(operation: Operation, time: number): boolean {
    return time - this.invoked[operation.handle] > this.source.patience(this.placeOf(operation));
  }

  /** Stores the result of a call and returns the index for its reply to carry. */
  keepAnswer(operation: Operation, answer: Plain): number {
    return this.isOpen(operation) ? this.answers.keep(operation, answer) : 0;
  }

  placeOf(operation: Operation): number {
    return this.placeAt[operation.handle];
  }

  userOf(operation: Operation): number {
    return this.userAt[operation.handle];
  }

  /** Records that an attempt sent at `now` will reach a node at time `at`. */
  recordAttempt({ handle }: Operation, at: number, now: number): void {
    const last = this.reaches[handle];
    const before = this.reachedBefore[handle];
    if (last === Number.POSITIVE_INFINITY) this.reachedBefore[handle] = at;
    else if (last <= now || last < before) this.reachedBefore[handle] = last;
    this.reaches[handle] = at;
  }

  /**
   * Returns the last time, no later than `moment`, at which an attempt of the operation reached a node.
   * Commit latency is measured from that time. A retry that has not arrived yet is ignored. If several
   * attempts were in flight at once, the first attempt's arrival is used.
   */
  reachedBy({ handle }: Operation, moment: number): number {
    const last = this.reaches[handle];
    return last <= moment ? last : this.reachedBefore[handle];
  }

  /** Reallocates the operation table to reduce garbage-collection overhead (see `renewed`). */
  renew(): void {
    this.operationAt = renewed(this.operationAt);
  }

  /** Ends an operation. `commitLatency` is NaN unless the operation succeeded. */
  end(operation: Operation, time: number, outcome: number, value: number, commitLatency: number): void {
    const handle = operation.handle;
    const invoked = this.invoked[handle];
    const latency = time - invoked;
    const isRead = operation.kind === "read";
    this.operationAt[handle] = null;
    this.free.push(handle);
    this.ended[outcome]++;
    this.path.depart(time, latency);
    if (time > this.lastEnd) this.lastEnd = time;
    const place = this.placeAt[handle];
    this.waits.end(this.clientOf(this.userAt[handle], place), place, invoked, time, outcome === OK);
    if (outcome === OK) {
      this.marks.take(operation);
      if (time >= this.measuredFrom) this.endedInWindow++;
      else if (Number.isNaN(this.measuredFrom)) this.earlyEnds.push(time);
    }
    if (this.serial !== null && time >= this.measuredFrom) {
      const reached = this.reachedBy(operation, time);
      const visit = {
        key: operation.key,
        node: this.places[place].target,
        from: Math.max(reached, this.measuredFrom),
      };
      this.serial.end(operation.id, visit, reached + commitLatency);
    }
    const answer = operation.call === undefined ? undefined : this.answers.take(operation, value);
    if (this.history !== null) {
      // Simulated writes use their ID as their value. The value of an unacknowledged write is therefore
      // known, although the write may not have been applied.
      const recordedValue = outcome === OK || isRead ? value : operation.id;
      this.history.record(
        operation.id,
        operation.client,
        isRead,
        operation.key,
        recordedValue,
        invoked,
        time,
        outcome,
        this.marks.of(operation),
        operation.call,
        answer,
      );
    }
    const index = operation.id - this.warmUp;
    if (index < 0 || index >= this.measured) return;
    this.measuredLeft--;
    if (outcome === OK) this.parts.add(index, latency);
    else this.lostSeconds += latency;
    if (this.completion !== null)
      this.completion(
        commitLatency,
        latency,
        isRead,
        outcome,
        this.attribution,
        invoked,
        this.batchOf(operation.id),
      );
    if (this.ofGroup !== null && outcome === OK)
      this.ofGroup(operation.role, this.groupOf(operation), latency, commitLatency);
  }

  /** Lists the clients that still wait in vain at the end of the run. */
  unserved(end: number): Unserved[] {
    if (Number.isNaN(this.measuredFrom)) return [];
    return this.waits.unserved(this.pending(), this.measuredFrom, end);
  }

  private pending(): PendingRequest[] {
    return this.operationAt.flatMap((operation, handle) => {
      if (operation === null) return [];
      const { id, client } = operation;
      return {
        id,
        client,
        place: this.placeAt[handle],
        invoked: this.invoked[handle],
        isWarmUp: id < this.warmUp,
      };
    });
  }

  protected isStarved(time: number): boolean {
    const since = time - Math.max(MIN_STARVED_SECONDS, FAR_OVERDUE * this.waits.longest);
    return this.pending().every(({ id, invoked }) => !this.isMeasured(id) || invoked < since);
  }

  protected get lost(): number {
    return this.issued - this.inFlight - this.ended[OK];
  }

  /** Returns a lower bound on the invocation time of any operation that has yet to end. */
  private earliestOpen(): number {
    let earliest = this.lastInvoked;
    for (const invoked of this.openSince()) if (invoked < earliest) earliest = invoked;
    return earliest;
  }

  /** Invocation times of the operations still in flight. */
  *openSince(): Generator<number> {
    for (let handle = 0; handle < this.operationAt.length; handle++) {
      if (this.operationAt[handle] !== null) yield this.invoked[handle];
    }
  }

  /** Returns the operations still in flight as history rows with an unknown outcome. */
  openRows(): HistoryRow[] {
    return this.operationAt.flatMap((operation, handle) =>
      operation === null
        ? []
        : [
            {
              id: operation.id,
              client: operation.client,
              kind: operation.kind,
              key: operation.key,
              value: operation.kind === "read" ? -1 : operation.id,
              invoked: this.invoked[handle],
              completed: Number.POSITIVE_INFINITY,
              outcome: "unknown",
              ...(operation.call === undefined ? {} : { call: operation.call }),
            },
          ],
    );
  }

  private grow(): void {
    const old = this.operationAt.length;
    const capacity = Math.max(FIRST_CAPACITY, 2 * old);
    this.operationAt = padded(this.operationAt, capacity);
    for (let i = capacity - 1; i >= old; i--) this.free.push(i);
    this.reaches = grown(this.reaches, new Float64Array(capacity));
    this.reachedBefore = grown(this.reachedBefore, new Float64Array(capacity));
    this.invoked = grown(this.invoked, new Float64Array(capacity));
    this.placeAt = grown(this.placeAt, new Int32Array(capacity));
    this.userAt = grown(this.userAt, new Int32Array(capacity));
  }
}

const shortestTimeout = ({ timeout, roles }: WorkloadSpec): number =>
  Math.min(...(roles ?? [{ load: { timeout } }]).map(({ load }) => load.timeout ?? Number.POSITIVE_INFINITY));

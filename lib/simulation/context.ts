/** The API through which a protocol's handlers receive requests and act on the world. */
import type { RandomStream } from "../core/random/random.ts";
import type { NodeId } from "../core/spec/system.ts";
import type { Call, Plain } from "../semantics/semantics.ts";
import type { Oracle } from "./oracle.ts";

/** A client request. `id` is unique within a run and is also the value that a write stores. */
export interface Operation {
  readonly id: number;
  readonly kind: "read" | "write";
  readonly key: number;
  /** Number of consecutive keys that a scan reads, starting at `key`. Absent for a single-key operation. */
  readonly span?: number;
  /** Size of the value written or read, in bytes. */
  readonly bytes: number;
  /** The client that sent the request. Each client has one session. A retry keeps `id` and `client`. */
  readonly client: number;
  /** The highest version that this client has seen in a reply. Absent if replies carry no version. */
  readonly seen?: number;
  /**
   * The call to execute, if this operation is not a plain read or write. The operation's `kind` then
   * indicates whether the call can modify state.
   */
  readonly call?: Call;
  /** The client's role in `workload.roles`. Absent if the workload has no roles. */
  readonly role?: string;
  /** The engine's handle for the in-flight operation. Protocols must pass it along and never read it. */
  readonly handle: number;
}

/**
 * The base type of a protocol's messages, which form a discriminated union on `kind`. Never modify a message
 * after sending it.
 */
export interface MessageShape {
  readonly kind: string;
}

/** The messages of a protocol that states no type for them. Annotate the parameter of `bytes` to have them checked. */
// biome-ignore lint/suspicious/noExplicitAny: only `any` lets a handler use a field whose type was never declared
export type UntypedMessage = Readonly<Record<"kind" | (string & {}), any>>;

/** See `Context.setTimer`. */
export type TimerKind = "adaptive" | "periodic";

/**
 * The API that a handler uses to send messages, set timers, write to disk, and reply to clients. Messages are
 * sent in call order.
 */
export interface Context<Settings, Message extends MessageShape, Rules = unknown> {
  readonly self: NodeId;
  readonly nodes: number;
  readonly settings: Settings;
  /** The protocol's `rules`, or a mutant's version of them. */
  readonly rules: Rules;
  /** True while a fault makes this node Byzantine. Its handlers may then equivocate or do anything else. */
  readonly isByzantine: boolean;
  /** The protocol's random stream, independent of the streams for arrivals, links, and faults. */
  readonly random: RandomStream;
  /**
   * Returns a shared random stream for a numbered item, such as a transaction. Every call with that number,
   * on any node, yields the same sequence. The sequence depends on the run's seed. The stream is valid only
   * until the next call.
   */
  lots(thing: number): RandomStream;
  /**
   * Sends a message. A message to `self` costs nothing and is delivered after this handler returns. If the
   * handler called `persist` first, such a message is delivered only once the record is durable.
   */
  send(to: NodeId, message: Message): void;
  /** Sends a message to every other node, in ascending order of node ID. */
  broadcast(message: Message): void;
  /**
   * Starts or restarts this node's named timer, to fire in `delay` seconds.
   *
   * A name such as `retry/17` carries a value, which can be any integer from 0 up. It names a separate timer,
   * which calls the handler `retry` with 17.
   *
   * An `adaptive` timer is postponed while `transferDelay` exceeds an eighth of `delay`. Use it for timeouts
   * that treat silence as a lost message or a failed node.
   *
   * Set heartbeats and health checks as `periodic`. Before a fault at a set time, each run then shortens the first
   * period at random, so that the fault can fall anywhere between two of them.
   */
  setTimer(name: string, delay: number, kind?: TimerKind): void;
  clearTimer(name: string): void;
  /** Like `setTimer`, but counts only time when the process is running, so a pause delays the timer. */
  setWorkTimer(name: string, seconds: number): void;
  /**
   * Occupies this node's worker for `seconds`, then fires `timer`. The node keeps receiving messages in the
   * meantime. The worker runs one job at a time, so wait for the timer before starting another. The work
   * takes longer on a slow node, and a crash cancels it without firing the timer.
   *
   * @param job the object that was passed to `queued`
   */
  work(timer: string, seconds: number, job: object): void;
  /**
   * Records that `job`, any object the protocol chooses, has entered a queue on this node. Latency
   * attribution uses `queued` and `served` to trace an operation through queues. Neither call affects timing.
   */
  queued(job: object): void;
  /**
   * Records that `job` has left the queue after `seconds` of service, and attributes the rest of this handler
   * to that job. If `workers` is given, the time counts toward the node's utilization. Do not call this
   * method for a job that was run with `work`.
   */
  served(job: object, seconds: number, workers?: number): void;
  /**
   * Returns this node's current slowdown factor, which is 1 when healthy. `setWorkTimer` does not apply the
   * factor, so multiply by it yourself.
   */
  slowness(): number;
  /**
   * Spends `seconds` of CPU time in this handler, for example to verify signatures. This delays the handler's
   * later sends and the node's next incoming message.
   */
  compute(seconds: number): void;
  /**
   * Spends the machine's `cpuExecute` for each of `commands` commands. Call it when a replica applies a write or
   * serves a read, and declare `executes` in the protocol.
   *
   * The commands run in order, and take turns with incoming messages. The handler continues at once, but its later
   * replies, messages, and disk writes wait for them. With `blockingExecution`, this method works like `compute`.
   */
  execute(commands: number): void;
  /**
   * Writes a record to disk. The protocol's `recordBytes` gives the record's size. Messages and replies that
   * this handler sends after the call wait until the record is durable. Those sent before the call do not
   * wait. Without a disk, the record is durable immediately.
   */
  persist(record: object): void;
  /** Holds this handler's later sends until all of the node's pending writes are durable. */
  barrier(): void;
  /**
   * Replies to the client.
   *
   * @param value for a write, the operation's `id`; for a read, the last value written (-1 if none)
   * @param seen for protocols that allow stale reads, the position (> 0) of the value read or written in the
   *   protocol's version order. The client sends it back as `Operation.seen`, and the staleness checker
   *   relies on it.
   * @param answer the result of a `call`, in which case `value` is ignored. `StateMachine.answer` computes
   *   the result and replies for you.
   */
  reply(operation: Operation, value: number, seen?: number, answer?: Plain): void;
  /**
   * The number of different nodes whose replies a client waits for (see `Protocol.replyQuorum`). If it is present, every
   * node that executes a request must reply. Absent if the first reply ends a request, as in untimed drivers and parts.
   */
  readonly replyQuorum?: number;
  /** Rejects the operation. The client retries at `leader` or, if that is null, gets a definite failure. */
  refuse(operation: Operation, leader: NodeId | null): void;
  /**
   * Returns whether the client is still waiting for a reply. A client that times out closes its connection,
   * so servers can skip abandoned requests. Always true in untimed drivers, whose clients wait forever.
   */
  isAwaited(operation: Operation): boolean;
  /**
   * Reads this node's monotonic clock (CLOCK_MONOTONIC), in seconds. Clocks drift and are not synchronized,
   * so only the difference between two readings on one node is meaningful, and only to within the drift. The
   * clock keeps running through a crash. In an untimed walk, it counts steps.
   */
  localTime(): number;
  /** Returns how long this node's process has run, in true seconds, excluding pauses. Use it to time work. */
  runTime(): number;
  /**
   * Reads this node's wall clock (CLOCK_REALTIME), in seconds. It drifts like `localTime`, and a clock
   * fault's `offset` can step it forward or backward, so the difference between two readings is not a
   * reliable duration. Use `localTime` wherever safety depends on elapsed time.
   */
  wallTime(): number;
  /**
   * Returns the seconds needed to drain this node's send queue, which a real process would notice as full
   * socket buffers. A message that is still queued has not been lost, however late its reply is. Returns 0 in
   * untimed drivers and when bandwidth is unlimited.
   */
  backlog(): number;
  /**
   * Returns the longest delay, in seconds, that a message or disk write incurred because of its size. Only
   * transfers that were in progress during the last `window` seconds count.
   */
  transferDelay(window: number): number;
  /** Returns a node's region, as an operator would have configured it. */
  regionOf(node: NodeId): number;
  /**
   * Returns the mean round-trip time to a node, in seconds, as an operator would have measured it without
   * load or faults. Returns 0 in untimed drivers.
   */
  roundTripTo(node: NodeId): number;
  /**
   * Asserts a permanent fact: all claims with the same name and slot, from any node at any time, must have
   * the same value. For example, `claim("leader", 7, 2)` says that node 2 leads term 7, and `claim("chosen",
   * 12, 3)` that entry 3 was chosen at index 12. Claims survive crashes, which makes them stronger than an
   * invariant over current node state.
   */
  claim(what: string, slot: number, value: number): void;
  /**
   * Starts timing instance `id` of the `observed` metric `name`. Call `ended`, on any node, to stop the
   * timing. `began` and `ended` use true simulation time, and they do nothing in untimed drivers.
   */
  began(name: string, id: number): void;
  ended(name: string, id: number): void;
  /** Records one sample of an `observed` metric, in its SI unit. */
  observed(name: string, value: number): void;
  /** Gives a request one of the protocol's `tags`. The last call before the request ends decides. */
  tag(operation: Operation, tag: string): void;
  /** A global view of the run. Use it only for metrics and to model external services that never fail. */
  readonly oracle?: Oracle;
}

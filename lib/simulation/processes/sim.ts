/** The object through which a simulation's code waits, starts processes, and reports its quantities. */
import { checkNames, show, unknownName } from "../../core/errors.ts";
import type { Operation } from "../context.ts";
import { Channel, type ChannelOptions } from "./channel.ts";
import type { Amount, Draws } from "./draws.ts";
import type * as handles from "./handles.ts";
import { ProcessMistake } from "./model.ts";
import { PreemptiveResource } from "./preemption.ts";
import { type Label, numberOf } from "./quantities.ts";
import { Race } from "./race.ts";
import { Resource, type ResourceOptions } from "./resources.ts";
import { endlessLoop, NO_NODE, processFor, type Scheduler } from "./scheduler.ts";
import { SharedResource } from "./sharing.ts";
import { Stock, type StockOptions } from "./stock.ts";
import {
  type Awaitable,
  Callback,
  type Outcome,
  type Process,
  Signal,
  Sleep,
  Thrown,
  Wait,
  type Work,
} from "./waits.ts";
import type { Envelope, Received, World } from "./world.ts";

/** The value that waiting for some work gives. */
type ValueOf<Given> = Given extends Work<infer Value> ? Value : never;
type AnyWork = Work<unknown>;

/** Number of clock readings without a wait in between that indicates an endless loop. */
const MAX_CLOCK_READS = 5e7;
/** Names that the runtime and consoles look up on any object. */
const INSPECTED = ["then", "toJSON", "constructor", "inspect", "length", "href"];

/** Makes reading a misspelled setting an error. The check is a prototype, so that it costs known settings nothing. */
function withSpellCheck<Settings extends object>(settings: Settings): Settings {
  const get = (base: object, name: string | symbol): unknown => {
    if (typeof name === "symbol" || name in base || INSPECTED.includes(name)) return Reflect.get(base, name);
    throw new ProcessMistake(unknownName("sim.settings", "setting", name, Object.keys(settings)).message);
  };
  return Object.freeze(Object.setPrototypeOf(settings, new Proxy({}, { get })));
}

/** One run of a simulation. Times are in seconds, and sizes in bytes. */
export class Sim<Settings extends object = Readonly<Record<string, never>>> {
  /** The settings of this run, in SI units. */
  readonly settings: Settings;
  readonly random: Draws;
  private readonly world: World;
  private readonly scheduler: Scheduler;

  constructor(world: World, settings: Settings) {
    this.world = world;
    this.scheduler = world.scheduler;
    this.settings = withSpellCheck(settings);
    this.random = world.random;
  }

  /** The simulated time in seconds, or the number of finished rounds. */
  get now(): number {
    const { now } = this.scheduler;
    if (++this.scheduler.clockReads > MAX_CLOCK_READS) throw endlessLoop(now);
    return this.world.evidence === null ? now : this.world.evidence.read(now);
  }

  /** Draws from a distribution, such as a setting or `"lognormal(p50=1 ms, p99=6 ms)"`. */
  draw(amount: Amount): number {
    return this.random.draw(amount);
  }

  /** States that the simulation uses nodes or rounds. Only one whose trial runs never reach such a call needs this. */
  uses(what: "nodes" | "rounds"): void {
    checkNames("sim.uses", "ability", [what], ["nodes", "rounds"]);
    this.world.needs(what === "nodes" ? "hasNodes" : "hasRounds", "uses");
  }

  // ---- Processes

  /** Starts a process, which begins once the running one waits. */
  spawn<Value>(work: Work<Value>): handles.Task<Value> {
    return this.scheduler.spawn(this.scheduler.processOf("spawn", work));
  }

  /** Starts a process for each request of the workload, which `rate`, `schedule`, or `users` describes. */
  arrivals(process: (request: Operation) => AnyWork): void {
    this.world.needs("hasArrivals", "arrivals");
    if (typeof process !== "function" || this.world.onArrival !== null)
      throw new ProcessMistake(
        "sim.arrivals must be called once, with a function*; spawn a loop for further streams",
      );
    this.world.onArrival = process;
  }

  /**
   * Makes a request count as failed once its process ends. It then has no response time, and adds no throughput.
   *
   * @param request defaults to that of the running process
   */
  fail(request?: Operation): void {
    const operation =
      typeof request?.handle === "number" ? request : this.scheduler.current?.arrival?.operation;
    if (operation === undefined)
      throw new ProcessMistake(
        this.world.model.hasArrivals
          ? "this process belongs to no request; pass sim.fail the argument of the arrival's function"
          : 'sim.fail needs a request of sim.arrivals; in your own loop, write sim.record("failed", true) or false',
      );
    this.world.fail(operation, this.scheduler.current?.arrival);
  }

  /** Waits for a time, which may be drawn from a distribution. */
  sleep(time: Amount): Awaitable<void> {
    return new Sleep(this.scheduler, this.world.seconds("sleep", time));
  }

  /** Waits for the next round, in a model that has rounds in place of a clock. */
  nextRound(): Awaitable<void> {
    this.world.needs("hasRounds", "nextRound");
    return new Sleep(this.scheduler, 1, "nextRound");
  }

  /** Ends the run when the running process next waits. */
  stop(): void {
    if (this.world.model.hasArrivals)
      throw new ProcessMistake("sim.stop cannot end a run with arrivals; set duration or operations");
    this.scheduler.isStopped = true;
    this.world.engine.stop();
  }

  signal<Value = void>(name = ""): handles.Signal<Value> {
    return new Signal(this.scheduler, name);
  }

  /** Waits for the first of several things. The other waits are withdrawn, but processes run on. */
  first<const Given extends readonly AnyWork[]>(work: Given): Awaitable<Outcome<ValueOf<Given[number]>>> {
    return this.race("first", work, 1, ([first]) => first);
  }

  /** Waits for at most `time`. Gives `{ value }`, or null after a timeout. A wait is then withdrawn, but a process runs on. */
  within<Value>(time: Amount, work: Work<Value>): Awaitable<{ readonly value: Value } | null> {
    const timeout = new Sleep(this.scheduler, this.world.seconds("within", time), "within");
    return this.race("within", [work, timeout], 1, ([{ index, value }]) => (index === 0 ? { value } : null));
  }

  /** Waits until `count` of several things have ended, and gives those in that order. The others run on. */
  quorum<Value>(count: number, work: readonly Work<Value>[]): Awaitable<Outcome<Value>[]> {
    return this.race("quorum", work, count, (ended) => [...ended]);
  }

  /** Waits for all of several things, and gives their values in the order of the list. */
  all<Value>(work: readonly Work<Value>[]): Awaitable<Value[]> {
    const inOrder = (ended: Outcome<Value>[]): Value[] =>
      [...ended].sort((a, b) => a.index - b.index).map(({ value }) => value);
    return this.race("all", work, work?.length, inOrder);
  }

  private race<Value>(
    method: ConstructorParameters<typeof Race>[1],
    work: readonly AnyWork[],
    needed: number,
    resultOf: (ended: Outcome<never>[]) => Value,
  ): Awaitable<Value> {
    const { scheduler } = this;
    if (!Array.isArray(work) || !(Number.isInteger(needed) && needed >= 0 && needed <= work.length))
      throw new ProcessMistake(
        `${method} needs a list of at least ${show(needed)} things to wait for, got ${show(work?.length ?? work)}`,
      );
    // The scheduler finds the newest wait fastest.
    for (let i = work.length - 1; i >= 0; i--) if (work[i] instanceof Wait) scheduler.claim(work[i]);
    const steps = work.map((one: AnyWork) => scheduler.stepOf(method, one));
    const task = scheduler.current;
    const mayTimeOut = task?.arrival && (method === "within" || method === "first");
    return new Race(scheduler, method, steps, needed, (ended) => {
      const winner = mayTimeOut && steps[ended[0].index];
      if (
        winner instanceof Sleep &&
        (winner.method === "within" || (method === "first" && steps.some((one) => !(one instanceof Sleep))))
      )
        this.world.setback("timeouts", task);
      return resultOf(ended);
    });
  }

  /** Creates a resource. It reports `NAME.utilization`, `NAME.waiting`, `NAME.wait`, and with a limit `NAME.rejected`. */
  resource<Job = unknown>(
    name: string,
    slots = 1,
    options: ResourceOptions<Job> = {},
  ): handles.Resource<Job> {
    const Kind =
      options.order === "shared" ? SharedResource : options.preempt ? PreemptiveResource : Resource;
    return new Kind(this.world, name, slots, options);
  }

  /** Creates a channel, which holds at most `limit` items. It reports `NAME.waiting`. */
  channel<Item>(name: string, options: ChannelOptions<Item> = {}): handles.Channel<Item> {
    return new Channel<Item>(this.world, name, options);
  }

  /** Creates a stock, such as a token bucket. It reports `NAME.level`, `NAME.waiting`, and `NAME.wait`. */
  stock(name: string, level = 0, options: StockOptions = {}): handles.Stock {
    return new Stock(this.world, name, level, options);
  }

  // ---- Quantities

  /**
   * Records a sample, for a mean and percentiles. Booleans give a fraction. A difference of `sim.now` readings is a
   * time. Any other unit goes in the name, as in `size [kB]`.
   */
  record(name: string, value: number | boolean, label?: Label): void {
    const { quantities, evidence } = this.world;
    const { current, tracer } = this.scheduler;
    const isFlag = typeof value === "boolean";
    const quantity = quantities.named(name, isFlag ? "ratio" : "sample");
    const number = numberOf(name, value) * quantity.factor;
    if (isFlag && quantity.count === 0) quantity.info = { kind: "ratio", dimension: "one", isShare: true };
    evidence?.add(quantity, name, value);
    this.world.add(quantity, number, current);
    if (label !== undefined) this.world.add(quantity.part(label), number, current);
    if (
      tracer !== null &&
      this.world.counts(current) &&
      this.world.model.quantities[quantity.name]?.isElapsed
    )
      tracer.paths?.add(quantity.name, current, this.scheduler.now - number);
  }

  /** Counts events. `NAME` is their number in a run, and `NAME.rate` their number per second. */
  count(name: string, amount: number | boolean | Label = 1, label?: Label): void {
    const { quantities } = this.world;
    const [number, own] = typeof amount === "object" ? [1, amount] : [numberOf(name, amount), label];
    const quantity = quantities.named(name, "count");
    const { current } = this.scheduler;
    this.world.evidence?.add(quantity, name, number);
    this.world.add(quantity, number * quantity.factor, current);
    if (own !== undefined) this.world.add(quantity.part(own), number * quantity.factor, current);
  }

  /** Declares the ratio of two counts, as in `ratio("amplification", "attempts", "requests")`. */
  ratio(name: string, count: string, per: string): void {
    this.world.quantities.ratio(name, count, per);
  }

  /** Sets a level, which is averaged over time. It is 0 until it is first set. `NAME.max` is its maximum in a run. */
  level(name: string, value: number | boolean, label?: Label): void {
    const quantity = this.world.quantities.named(name, "level");
    this.world.evidence?.add(quantity, name, value);
    quantity.part(label).set(numberOf(name, value) * quantity.factor, this.scheduler.now);
  }

  /** Sets a quantity that has one value per run. The last call counts. A function is called when the run ends. */
  result(name: string, value: number | boolean | (() => number | boolean), label?: Label): void {
    const quantity = this.world.quantities.named(name, "result");
    const noted = (given: number | boolean): number | boolean => {
      numberOf(name, given, true);
      this.world.evidence?.add(quantity, name, given);
      return given;
    };
    quantity.part(label).final = typeof value === "function" ? () => noted(value()) : noted(value);
  }

  // ---- Nodes

  /** Number of nodes. They are numbered from 0. */
  get nodes(): number {
    this.world.needs("hasNodes", "nodes");
    return this.world.engine.nodes;
  }

  /** The node of the running process. */
  get self(): number {
    this.world.needs("hasNodes", "self");
    const node = this.scheduler.current?.node ?? NO_NODE;
    if (node !== NO_NODE) return node;
    throw new ProcessMistake(
      "this process runs on no node; start it with sim.onNode, sim.eachNode, or sim.arrivals",
    );
  }

  /** Starts a process on every node, and again whenever that node restarts. */
  eachNode(process: (node: number) => Process<unknown>): void {
    this.world.starters.push([NO_NODE, process]);
    for (let node = 0; node < this.nodes; node++) this.world.start(node, process);
  }

  /** Starts a process on one node, and again whenever that node restarts. */
  onNode(node: number, process: (node: number) => Process<unknown>): void {
    if (typeof process !== "function")
      throw new ProcessMistake("onNode needs a function*, which it calls again after a crash");
    this.world.starters.push([this.nodeNumber(node), process]);
    this.world.start(node, process);
  }

  /** Sends a message. Its size defaults to 64 B plus any field `bytes`, long strings, and long lists in it. */
  send(to: number, body: unknown, bytes?: number): void {
    this.world.needs("hasNodes", "send");
    const from = this.self;
    const arrives = (): unknown => this.world.mailbox(to).offer({ from, body });
    this.post(to, { kind: "message", bytes, body, arrives });
  }

  /** Sends a message to every other node. */
  broadcast(body: unknown, bytes?: number): void {
    for (let to = 0; to < this.nodes; to++) if (to !== this.self) this.send(to, body, bytes);
  }

  /** Waits for the next message to this node, or for one that passes a filter. */
  // biome-ignore lint/suspicious/noExplicitAny: nothing ties a receiver to the type that senders use
  receive<Body = any>(filter?: (message: Received<Body>) => boolean): Awaitable<Received<Body>> {
    return this.world.mailbox(this.self).take(filter as never) as Awaitable<Received<Body>>;
  }

  /** Runs a process on another node, and gives its value. That costs a request and a reply, either of which faults can lose. */
  call<Value>(
    to: number,
    work: Work<Value>,
    sizes: { readonly bytes?: number; readonly replyBytes?: number } = {},
  ): Awaitable<Value> {
    const { scheduler } = this;
    this.world.needs("hasNodes", "call");
    const step = scheduler.stepOf("call", work);
    const first = [processFor(step)];
    if (step instanceof Wait) step.postpone();
    return new Callback(scheduler, "call", `a reply from node ${to}`, (done, caller) => {
      const from = this.self;
      const reply = (body: Value | Thrown): void =>
        this.post(from, {
          kind: "reply",
          bytes: sizes.replyBytes,
          body: undefined,
          arrives: () => done.wake(body),
        });
      function* serve(process: Process<Value> | undefined): Process {
        try {
          if (process !== undefined) reply(yield* process);
        } catch (error) {
          if (!done.isAwaited || error instanceof ProcessMistake) throw error;
          reply(new Thrown(error));
        }
      }
      // A request that the network duplicates runs once.
      this.post(to, {
        kind: "call",
        bytes: sizes.bytes,
        body: undefined,
        arrives: () => scheduler.spawn(serve(first.pop()), caller, to),
      });
    });
  }

  /** Occupies a core of this node for a time. */
  compute(time: Amount): Awaitable<void> {
    this.world.needs("hasNodes", "compute");
    const seconds = this.world.seconds("compute", time);
    const work = new Callback<void>(this.scheduler, "compute", "its CPU", (done) => {
      this.nodeNumber(this.self);
      this.world.engine.holdCore(seconds, { fire: () => done.wake(undefined) });
    });
    work.seconds = seconds;
    return work;
  }

  /** Writes to this node's disk, and waits until the write is durable. Without `fsync`, that takes no time. */
  persist(bytes = 64): Awaitable<void> {
    this.world.needs("hasNodes", "persist");
    return new Callback(this.scheduler, "persist", "its disk", (done) => {
      this.nodeNumber(this.self);
      this.world.engine.persistThen(bytes, {
        kind: "durable",
        bytes,
        body: undefined,
        arrives: () => done.wake(undefined),
      });
    });
  }

  private post(to: number, message: Envelope): void {
    if (!((message.bytes ?? 0) >= 0))
      throw new ProcessMistake(`a size must be a number of bytes, got ${show(message.bytes)}`);
    if (!this.world.isCrashing)
      this.world.engine.send(this.nodeNumber(to), this.scheduler.tracer?.paths?.carrying(message) ?? message);
  }

  private nodeNumber(node: number): number {
    if (Number.isInteger(node) && node >= 0 && node < this.nodes) return node;
    throw new ProcessMistake(`a node must be from 0 to ${this.nodes - 1}, got ${show(node)}`);
  }
}

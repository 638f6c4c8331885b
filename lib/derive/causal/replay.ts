/** Runs a protocol's handlers for one request with timeouts frozen, and can withhold any message or disk write. */

import { DomainError } from "../../core/errors.ts";
import { RandomStream } from "../../core/random/random.ts";
import { realSite } from "../../core/spec/real-sites.ts";
import { executionTime } from "../../core/spec/setting-values.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { createOracle } from "../../simulation/oracle.ts";
import {
  type AnyProtocol,
  type Context,
  type MessageShape,
  type Operation,
  replyQuorumOf,
  timersOf,
} from "../../simulation/protocol.ts";
import type { SystemFacts } from "../../simulation/system-facts.ts";
import { factsAmong } from "../../simulation/timed/layout-facts.ts";

/** Thrown if a request has no causal structure that can be learned. The message gives the reason. */
export class NoStructure extends DomainError {}

/** One request to an idle cluster. */
export interface Trial {
  readonly protocol: AnyProtocol;
  readonly system: SystemSpec;
  /** Mean one-way delays between nodes, for protocols that choose peers by distance. */
  readonly delays: readonly (readonly number[])[];
  readonly entry: number;
  readonly kind: Operation["kind"];
  readonly payload: number;
  readonly keys: number;
  /** Selects the key, the random choices, and the number of earlier requests. */
  readonly variant: number;
  /** The fewest earlier requests. */
  readonly warmUp: number;
  /** Number of handler calls that replays may still make. */
  readonly budget: { calls: number };
}

/** An action that starts at the node `from` and completes at the node `at`. */
export interface Action {
  readonly kind: "request" | "send" | "disk" | "work" | "reply";
  readonly from: number;
  readonly at: number;
  /** Bytes of a message or record, or seconds of work. */
  readonly size: number;
  /** Seconds of `compute` before the action starts, and in the handler of its completion. */
  readonly cpu: { before: number; after: number };
}

export interface Recorded extends Action {
  readonly id: number;
  readonly name: string;
  readonly body: unknown;
  /** The action whose handler started this one. */
  readonly cause: Recorded | null;
}

/** Restricts a replay to the actions of a recording, listed by name. Withheld actions start but never complete. */
export interface Script {
  readonly named: ReadonlyMap<string, readonly Recorded[]>;
  readonly withheld: ReadonlySet<Recorded>;
}

type Task = () => void;
type Settings = SystemSpec["settings"];

/** Delays shrink by this factor, so that no lease expires during a replay. */
const TIME_SCALE = 1e-4;
const MAX_CALLS = 50_000;
const MAX_BOOT_TIMERS = 1000;

const digest = (value: unknown, depth = 3): string =>
  typeof value !== "object" || value === null
    ? String(value)
    : Object.values(depth > 0 ? value : {})
        .map((part) => digest(part, depth - 1))
        .join();

/** Creates a stream without the hashing of `randomStreams`, which would take longer than a replay. */
export function quickStream(seed: number, index = 0): RandomStream {
  const stream = new RandomStream(Math.imul(seed + 1, 0x9e3779b9), Math.imul(index + 1, 0x85ebca6b), seed, 1);
  for (let i = 0; i < 16; i++) stream.uniform();
  return stream;
}

export class Replay implements Context<Settings, MessageShape> {
  self = 0;
  readonly isByzantine = false;
  readonly nodes: number;
  readonly settings: Settings;
  readonly rules: unknown;
  readonly replyQuorum?: number;
  readonly random: RandomStream;
  readonly oracle = createOracle({
    time: () => this.now,
    status: () => "running",
    reach: () => this.states.map(() => this.nodes),
    inFlight: () => [],
    abandon() {},
  });
  /** The actions that the last request started, in order. */
  readonly actions = new Set<Recorded>();
  /** Whether a handler looked up a region or a distance. */
  readsGeography = false;
  private readonly trial: Trial;
  private readonly script: Script | undefined;
  private readonly handlers: AnyProtocol["timers"];
  private readonly states: object[] = [];
  private readonly timers: Map<string, number>[];
  private readonly writes: Task[][][];
  private readonly queue: { time: number; at: number; action: Recorded | null; task: Task }[] = [];
  private readonly local: MessageShape[] = [];
  private held: Task[] | null = null;
  private cause: Recorded | null = null;
  private hasActed = false;
  private computed = 0;
  private recordedId = -1;
  private now = 0;

  constructor(trial: Trial, script?: Script) {
    const { protocol, system, delays, variant, entry, kind, keys, payload } = trial;
    this.trial = trial;
    this.script = script;
    this.nodes = delays.length;
    this.settings = system.settings;
    this.rules = protocol.rules;
    const replies = replyQuorumOf(protocol, system);
    if (replies > 1) this.replyQuorum = replies;
    this.random = quickStream(variant);
    this.handlers = timersOf(protocol, system.settings);
    this.timers = delays.map(() => new Map());
    this.writes = delays.map(() => []);
    this.boot();
    const last = trial.warmUp + (variant % this.nodes);
    for (let id = 0; id <= last; id++) {
      const key = (variant + 1009 * (last - id)) % keys;
      const operation = { id, kind, key, bytes: payload, client: id, handle: id };
      if (id === last) this.recordedId = id;
      this.self = entry;
      this.start("request", entry, "", null, 0, () => protocol.request(this.states[entry], operation, this));
      this.drain();
    }
  }

  /** Boots the nodes, and fires timers until the cluster is ready. */
  private boot(): void {
    const { protocol } = this.trial;
    for (let at = 0; at < this.nodes; at++)
      this.handle(at, null, () => this.states.push(protocol.boot(this, null)));
    this.drain();
    for (let fired = 0; !protocol.ready(this.states); fired++) {
      const [next] = this.timers
        .flatMap((own, at) => [...own].map(([name, time]) => ({ at, name, time })))
        .sort((a, b) => a.time - b.time);
      if (next === undefined || fired > MAX_BOOT_TIMERS)
        throw new NoStructure("the cluster never becomes ready");
      this.timers[next.at].delete(next.name);
      this.now = Math.max(this.now, next.time);
      this.handle(next.at, null, () => this.handlers[next.name](this.states[next.at], this));
      this.drain();
    }
  }

  private drain(): void {
    let calls = 0;
    for (let next = this.queue.shift(); next !== undefined; next = this.queue.shift()) {
      if (++calls > MAX_CALLS) throw new NoStructure("the protocol never stops sending");
      if (--this.trial.budget.calls < 0) throw new NoStructure("a request has too many messages to analyze");
      this.now = next.time;
      this.handle(next.at, next.action, next.task);
    }
  }

  private handle(at: number, cause: Recorded | null, task: Task): void {
    this.self = at;
    this.cause = cause;
    this.held = null;
    this.hasActed = false;
    this.computed = 0;
    task();
    for (let message = this.local.shift(); message !== undefined; message = this.local.shift()) {
      this.held = null;
      this.trial.protocol.messages[message.kind](this.states[at], message, at, this);
    }
  }

  private start(
    kind: Action["kind"],
    at: number,
    label: string,
    body: unknown,
    size: number,
    task: Task,
  ): void {
    const { self: from, cause, script, actions, queue } = this;
    let action: Recorded | null = null;
    if (this.recordedId >= 0) {
      const name = `${kind} ${from} ${at} ${label}`;
      if (script === undefined) {
        const cpu = { before: this.computed, after: 0 };
        action = { id: actions.size, kind, from, at, name, body, size, cause, cpu };
      } else {
        const alike = script.named.get(name)?.filter((one) => !actions.has(one)) ?? [];
        if (alike.length === 0) return;
        action = (alike.length > 1 && alike.find((one) => digest(one.body) === digest(body))) || alike[0];
      }
      actions.add(action);
      if (script?.withheld.has(action)) return;
    }
    this.hasActed = true;
    this.computed = 0;
    // Earlier requests let the protocol measure its peers. The recorded one has equal links, so no node lags.
    const time =
      this.now + (kind !== "send" ? 0 : TIME_SCALE * (action ? 0.01 : this.trial.delays[from][at]));
    let index = queue.length;
    while (index > 0 && queue[index - 1].time > time) index--;
    queue.splice(index, 0, { time, at, action, task });
  }

  send(to: number, message: MessageShape): void {
    const { self, trial } = this;
    if (this.held !== null) this.held.push(() => this.send(to, message));
    else if (to === self) this.local.push(message);
    else
      this.start("send", to, message.kind, message, trial.protocol.bytes(message, this.settings), () =>
        trial.protocol.messages[message.kind](this.states[to], message, self, this),
      );
  }

  broadcast(message: MessageShape): void {
    for (let to = 0; to < this.nodes; to++) if (to !== this.self) this.send(to, message);
  }

  persist(record: object): void {
    const { system, protocol } = this.trial;
    if (!system.disk && !system.machines?.some(({ disk, nodes }) => disk && nodes.includes(this.self)))
      return;
    const pending = this.writes[this.self];
    const held: Task[] = [];
    this.held = held;
    pending.push(held);
    const bytes = protocol.recordBytes?.(record, this.settings) ?? 0;
    this.start("disk", this.self, (record as MessageShape).kind, record, bytes, () => {
      // Records become durable in order, so a withheld write blocks all later ones.
      if (pending[0] === held) for (const task of pending.shift() ?? []) task();
    });
  }

  barrier(): void {
    this.held = this.writes[this.self].at(-1) ?? this.held;
  }

  reply(operation: Operation): void {
    if (this.held !== null) this.held.push(() => this.reply(operation));
    else if (operation.id === this.recordedId) this.start("reply", this.self, "", null, 0, () => {});
  }

  compute(seconds: number): void {
    if (this.hasActed) this.computed += seconds;
    else if (this.cause !== null && this.script === undefined) this.cause.cpu.after += seconds;
  }

  execute(commands: number): void {
    const { system } = this.trial;
    const own = system.machines?.filter(({ cpu, nodes }) => cpu && nodes.includes(this.self)).at(-1);
    this.compute(commands * executionTime({ cpu: own?.cpu ?? system.cpu }));
  }

  work(timer: string, seconds: number): void {
    this.start("work", this.self, timer, null, seconds, () =>
      this.handlers[timer](this.states[this.self], this),
    );
  }

  setTimer(name: string, delay: number): void {
    if (delay === 0) this.work(name, 0);
    else this.timers[this.self].set(name, this.now + delay);
  }

  regionOf(node: number): number {
    this.readsGeography = true;
    const { network } = this.trial.system;
    return realSite(network, network.placement[node]);
  }

  tag(): void {}

  roundTripTo(node: number): number {
    this.readsGeography = true;
    return this.trial.delays[this.self][node] + this.trial.delays[node][this.self];
  }

  /** See `KnowsLayout`. */
  factsAmong(members: readonly number[]): SystemFacts {
    return factsAmong(this.trial.system, members);
  }

  readonly clearTimer = (name: string): void => void this.timers[this.self].delete(name);
  readonly setWorkTimer = this.setTimer;
  readonly lots = (thing: number): RandomStream => quickStream(this.trial.variant, thing + 1);
  readonly localTime = (): number => this.now;
  readonly wallTime = this.localTime;
  readonly runTime = this.localTime;
  readonly backlog = (): number => 0;
  readonly transferDelay = this.backlog;
  readonly slowness = (): number => 1;
  readonly isAwaited = (): boolean => true;
  refuse(): void {}
  claim(): void {}
  queued(): void {}
  served(): void {}
  began(): void {}
  ended(): void {}
  observed(): void {}
}

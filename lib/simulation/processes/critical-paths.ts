/**
 * Splits a measured time along the path that decided it.
 *
 * Each process has a chain of the stretches that it has spent. A stretch that another process ended points to that one's
 * chain. Walking back from the end of a request therefore visits each instant of it once.
 */
import { Grant } from "./grant.ts";
import { kindOf } from "./holds.ts";
import { Race } from "./race.ts";
import { firstUnreleased, type Task } from "./task.ts";
import { Transfer } from "./transfer.ts";
import { Callback, Sleep, type Wait } from "./waits.ts";
import type { Envelope, World } from "./world.ts";

type Pairs = Record<string, [number, number]>;

export interface RunBreakdown {
  /** For each time: the number of its samples, and their seconds of waiting and of service at each place. */
  readonly times: Readonly<Record<string, { readonly count: number; readonly places: Readonly<Pairs> }>>;
  /** The visits to each resource and the seconds for which they held a slot, on or off the deciding path. */
  readonly uses: Readonly<Pairs>;
  /** Number of measured requests, or 0 without arrivals. */
  readonly requests: number;
}

const WAITING = 0;
const SERVICE = 1;
type Part = readonly [place: string, phase: typeof WAITING | typeof SERVICE];

interface Stretch {
  readonly from: number;
  readonly to: number;
  readonly part: Part;
  earlier: Stretch | null;
  /** The chain that explains this stretch, as far back as it reaches. */
  cause: Stretch | null;
  /** Present if the process took an item here. */
  item: Item | null;
}

/** An item in a channel: the chain of the process that put it, and the request or process that it serves. */
interface Item {
  readonly chain: Stretch | null;
  readonly since: number;
  readonly client: object | null;
}

interface State {
  last: Stretch | null;
  since: number;
  wait: Wait<unknown> | null;
  client: object;
  /** The items that it has taken during its present wait. */
  readonly taken: [Part, Item][];
}

const CPU = "CPU";
const MACHINES: Readonly<Record<string, string>> = { compute: CPU, persist: "disk" };
/** Number of the latest stretches that are kept. Earlier time counts as "other". */
const KEPT = 2 ** 19;
/** Above this number of places, those whose names differ only in a number are merged. */
const MAX_PLACES = 20;

function addTo(pairs: Pairs, place: string, at: 0 | 1, amount: number): void {
  pairs[place] ??= [0, 0];
  pairs[place][at] += amount;
}

export class CriticalPaths {
  private readonly world: World;
  private readonly states = new WeakMap<Task, State>();
  private readonly items = new WeakMap<object, Map<unknown, Item[]>>();
  private readonly holding = new Set<Grant>();
  /** The service that each request for slots has had. */
  private readonly served = new WeakMap<Grant, number>();
  private readonly kept: Stretch[] = [];
  private made = 0;
  /** The chain and the client of the message that is being delivered. */
  private carried: Omit<Item, "since"> | null = null;
  private readonly times: Record<string, { count: number; readonly places: Pairs }> = {};
  private readonly uses: Pairs = Object.create(null);

  constructor(world: World) {
    this.world = world;
  }

  private get now(): number {
    return this.world.scheduler.now;
  }

  private stateOf(task: Task): State {
    return this.states.get(task) as State;
  }

  private stretch(
    from: number,
    to: number,
    part: Part,
    earlier: Stretch | null,
    cause: Stretch | null = null,
  ): Stretch {
    const at = this.made++ % KEPT;
    const old = this.kept[at];
    if (old !== undefined) old.earlier = old.cause = old.item = null;
    this.kept[at] = { from, to, part, earlier, cause, item: null };
    return this.kept[at];
  }

  private spend(state: State, part: Part, to = this.now, cause: Stretch | null = null): void {
    if (to <= state.since) return;
    state.last = this.stretch(state.since, to, part, state.last, cause);
    state.since = to;
  }

  /** Returns the chain that led to the present event. Time within a step is the CPU's cost of messages. */
  private source(task = this.world.scheduler.current): Omit<Item, "since"> {
    if (task === null) return this.carried ?? { chain: null, client: null };
    const state = this.stateOf(task);
    if (state.wait === null) this.spend(state, [CPU, SERVICE]);
    return { chain: state.last, client: state.client };
  }

  spawned(task: Task, parent: Task | null): void {
    const client = parent?.arrival ? this.stateOf(parent).client : task;
    this.states.set(task, { last: this.source().chain, since: this.now, wait: null, client, taken: [] });
  }

  waits(task: Task, wait: Wait<unknown>): void {
    this.source(task);
    this.stateOf(task).wait = wait;
  }

  wakes(task: Task): void {
    const state = this.stateOf(task);
    let { wait } = state;
    while (wait instanceof Race && wait.decider !== null) wait = wait.decider;
    if (wait !== null) this.account(task, state, wait);
    state.wait = null;
    this.noteItems(state);
  }

  private account(task: Task, state: State, wait: Wait<unknown>): void {
    const { place, method } = wait;
    const split = (name: string, service: number): void => {
      this.spend(state, [name, WAITING], this.now - service);
      this.spend(state, [name, SERVICE]);
    };
    if (wait instanceof Grant) split(place, this.served.get(wait) ?? 0);
    else if (wait instanceof Callback && method in MACHINES) {
      const service = Math.min(wait.seconds, this.now - state.since);
      this.use(MACHINES[method], task, 1, service);
      split(MACHINES[method], service);
    } else if (wait instanceof Sleep) {
      const slot = firstUnreleased(task.grants);
      this.spend(
        state,
        method === "within" ? ["timeout", WAITING] : [slot?.state === "held" ? slot.place : "sleep", SERVICE],
      );
    } else {
      const isQueue = wait instanceof Transfer && !wait.isIdle;
      this.spend(state, [place || method, WAITING], this.now, isQueue ? null : this.source().chain);
    }
  }

  resumes(task: Task): void {
    this.spend(this.stateOf(task), [CPU, WAITING]);
  }

  moves(grant: Grant, holds: boolean): void {
    if (holds) this.holding.add(grant);
    else if (this.holding.delete(grant)) {
      const seconds = this.now - grant.grantedAt;
      const before = this.served.get(grant);
      this.use(grant.place, grant.owner, Number(before === undefined), grant.amount * seconds);
      this.served.set(grant, (before ?? 0) + seconds);
    }
  }

  private use(place: string, task: Task, visits: number, seconds: number): void {
    if (!this.world.counts(task)) return;
    addTo(this.uses, place, 0, visits);
    addTo(this.uses, place, 1, seconds);
  }

  /** Returns a message that continues the sender's chain at the receiver. */
  carrying(message: Envelope): Envelope {
    const { chain, client } = this.source();
    const sentAt = this.now;
    const arrives = (): void => {
      this.carried = { chain: this.stretch(sentAt, this.now, ["network", SERVICE], chain), client };
      message.arrives();
      this.carried = null;
    };
    return { ...message, arrives };
  }

  puts(channel: object, item: unknown, task: Task | null): void {
    const items = this.items.get(channel) ?? new Map<unknown, Item[]>();
    const equal = items.get(item) ?? [];
    equal.push({ ...this.source(task), since: task ? this.stateOf(task).since : this.now });
    this.items.set(channel, items.set(item, equal));
  }

  takes(channel: { readonly name: string }, value: unknown, task: Task | null): void {
    const items = this.items.get(channel);
    const item = items?.get(value)?.shift();
    if (items?.get(value)?.length === 0) items.delete(value);
    if (item === undefined || task === null) return;
    const state = this.stateOf(task);
    state.taken.push([[channel.name, WAITING], item]);
    if (state.wait === null) this.noteItems(state);
    // A worker serves the client of its latest item.
    if (task.arrival === null) state.client = item.client ?? task;
  }

  private noteItems(state: State): void {
    for (const [part, item] of state.taken.splice(0)) {
      state.last = this.stretch(state.since, state.since, part, state.last);
      state.last.item = item;
    }
  }

  /** Adds a sample of a time that began at `start`, and that a process ends now. */
  add(name: string, task: Task | null, start: number): void {
    const { chain, client } = this.source(task);
    this.times[name] ??= { count: 0, places: Object.create(null) };
    this.times[name].count++;
    // On a node, a request may wait before its process starts.
    const rest: Part = task?.onEnd && task.node >= 0 ? [CPU, WAITING] : ["other", WAITING];
    const pending: Span[] = [{ chain, from: start, to: this.now, rest }];
    for (const span of pending) pending.push(...walk(span, client, this.times[name].places));
  }

  breakdown(requests: number): RunBreakdown {
    const isCrowded = new Set(this.world.queues.map(({ name }) => name)).size > MAX_PLACES;
    const merged = (pairs: Pairs): Pairs => {
      const all: Pairs = {};
      for (const [place, pair] of Object.entries(pairs))
        for (const at of [0, 1] as const) addTo(all, isCrowded ? kindOf(place) : place, at, pair[at]);
      return all;
    };
    const times = Object.entries(this.times).map(([name, { count, places }]) => [
      name,
      { count, places: merged(places) },
    ]);
    return { times: Object.fromEntries(times), uses: merged(this.uses), requests };
  }
}

/** A range of time to explain by a chain. `rest` gets the part before the chain's start. */
interface Span {
  readonly chain: Stretch | null;
  readonly from: number;
  readonly to: number;
  readonly rest: Part;
}

/** Adds up the stretches of a span, and returns the parts of it that other chains explain. */
function walk({ chain, from, to, rest }: Span, client: object | null, places: Pairs): Span[] {
  const inner: Span[] = [];
  const rounding = 4 * Number.EPSILON * to;
  let end = to;
  for (let stretch = chain; stretch !== null && end > from + rounding;) {
    const { item, cause, part }: Stretch = stretch;
    // An item of this client waited in its channel, whatever the worker did meanwhile.
    const isOwn: boolean =
      item !== null &&
      item.since >= from - rounding &&
      (item.client === client || item.since <= from + rounding);
    const start = Math.min(end, Math.max(from, isOwn && item ? item.since : stretch.from));
    if (cause !== null) inner.push({ chain: cause, from: start, to: end, rest: part });
    else if (start < end) addTo(places, ...part, end - start);
    end = start;
    stretch = isOwn && item ? item.chain : stretch.earlier;
  }
  if (end > from + rounding) addTo(places, ...rest, end - from);
  return inner;
}
